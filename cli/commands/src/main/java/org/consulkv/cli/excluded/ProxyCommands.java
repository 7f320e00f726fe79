package org.consulkv.cli.excluded;

import static org.consulkv.cli.command.RequestScope.AGENT;
import static org.consulkv.cli.command.RequestScope.DATACENTER;

import org.jspecify.annotations.Nullable;

/// The subcommands of `consul connect` that run or configure proxies.
final class ProxyCommands {
  private ProxyCommands() {}

  static @Nullable ExcludedCommand find(String name) {
    return switch (name) {
      case "connect expose" -> expose(name);
      case "connect proxy" -> proxy(name);
      case "connect redirect-traffic" ->
          new ExcludedCommand(
              name, "[options]", "Routes a machine's traffic through its proxy", "", AGENT);
      case "connect envoy" -> withNetworkFlags(envoy(name));
      case "connect envoy pipe-bootstrap" ->
          new ExcludedCommand(name, "", "Passes a generated configuration to Envoy", "", null);
      default -> null;
    };
  }

  private static ExcludedCommand expose(String name) {
    return new ExcludedCommand(
            name,
            "[options]",
            "Makes an ingress gateway forward to a service",
            "-service=web -ingress-gateway=edge -port=8080",
            DATACENTER)
        .flag("host=NAME...", "Host name that leads to the service")
        .flag("ingress-gateway=NAME", "Gateway to change")
        .flag("port=N", "Port on the gateway")
        .flag("protocol=NAME", "Protocol on that port")
        .flag("service=NAME", "Service to publish");
  }

  private static ExcludedCommand proxy(String name) {
    return new ExcludedCommand(
            name, "[options]", "Runs a simple proxy for mutual TLS", "-sidecar-for=web", DATACENTER)
        .flag("listen=ADDRESS", "Address for incoming connections")
        .flag("log-json", "Formats the log as JSON lines")
        .flag("log-level=LEVEL", "Lowest level to log")
        .flag("pprof-addr=ADDRESS", "Address for profiling requests")
        .flag("proxy-id=ID", "Registered proxy whose settings apply")
        .flag("register", "Adds the proxy to the agent's services")
        .flag("register-id=ID", "Distinguishes that registration from others")
        .flag("service=NAME", "Service whose identity the proxy has")
        .flag("service-addr=ADDRESS", "Local address that receives incoming connections")
        .flag("sidecar-for=ID", "Instance whose sidecar this is")
        .flag("upstream=NAME:PORT...", "Offers another service on a local port");
  }

  private static ExcludedCommand envoy(String name) {
    return new ExcludedCommand(
            name,
            "[options] [-- ARGUMENT...]",
            "Starts an Envoy proxy for the service mesh",
            "-sidecar-for=web",
            AGENT)
        .flag("bootstrap", "Prints Envoy's configuration instead of running it")
        .flag(
            "deregister-after-critical=TIME",
            "Removes a gateway that has been unhealthy for this long")
        .flag("envoy-binary=FILE", "Program to run")
        .flag("envoy-version=VERSION", "Release of that program")
        .flag("expose-servers", "Makes the servers reachable through a mesh gateway")
        .flag("gateway=KIND", "Runs a gateway of this kind instead of a sidecar")
        .flag("mesh-gateway", "Short for -gateway=mesh")
        .flag("namespace=NAME", "Namespace of the proxy")
        .flag("no-central-config", "Ignores settings from configuration entries")
        .flag("omit-deprecated-tags", "Leaves outdated labels out of the metrics")
        .flag("proxy-id=ID", "Registered proxy whose settings apply")
        .flag("register", "Adds the gateway to the agent's services")
        .flag("service=NAME", "Name for that registration")
        .flag("sidecar-for=ID", "Instance whose sidecar this is");
  }

  private static ExcludedCommand withNetworkFlags(ExcludedCommand command) {
    return command
        .flag("address=ADDRESS", "Address of a gateway within its datacenter")
        .flag("admin-access-log-path=FILE", "Log of requests to Envoy's administration port")
        .flag("admin-bind=ADDRESS", "Address of that port")
        .flag("bind-address=NAME=ADDRESS...", "Address on which a gateway listens")
        .flag("grpc-addr=ADDRESS", "Address from which Envoy gets its configuration")
        .flag("prometheus-backend-port=PORT", "Port from which metrics are taken")
        .flag("prometheus-scrape-path=PATH", "URL path under which metrics are offered")
        .flag("wan-address=ADDRESS", "Address of a gateway for other datacenters");
  }
}

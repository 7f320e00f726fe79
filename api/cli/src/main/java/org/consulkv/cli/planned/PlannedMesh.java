package org.consulkv.cli.planned;

import static org.consulkv.cli.command.RequestScope.AGENT;
import static org.consulkv.cli.command.RequestScope.DATACENTER;

import org.jspecify.annotations.Nullable;

/// The subcommands of `consul connect` that run or configure proxies.
final class PlannedMesh {
  private PlannedMesh() {}

  static @Nullable PlannedCommand find(String name) {
    return switch (name) {
      case "connect expose" ->
          new PlannedCommand(name, "", "Exposes a service through an ingress gateway.", DATACENTER)
              .flag("host=list", "Host name of the service; may be repeated.")
              .flag("ingress-gateway=string", "Name of the gateway.")
              .flag("port=int", "Port of the gateway's listener.")
              .flag("protocol=string", "Protocol of the service.")
              .flag("service=string", "Name of the service.");
      case "connect proxy" -> proxy(name);
      case "connect redirect-traffic" ->
          new PlannedCommand(name, "", "Redirects a host's traffic to a proxy.", AGENT);
      case "connect envoy" -> envoy();
      case "connect envoy pipe-bootstrap" ->
          new PlannedCommand(name, "", "Passes the bootstrap configuration to Envoy.", null);
      default -> null;
    };
  }

  private static PlannedCommand proxy(String name) {
    return new PlannedCommand(name, "", "Runs the built-in proxy.", DATACENTER)
        .flag("listen=string", "Address to listen on.")
        .flag("log-json", "Logs in JSON.")
        .flag("log-level=string", "Level of the log.")
        .flag("pprof-addr=string", "Address for profiling.")
        .flag("proxy-id=string", "ID of the proxy's service.")
        .flag("register", "Registers the proxy itself.")
        .flag("register-id=string", "ID to register with.")
        .flag("service=string", "Name of the service.")
        .flag("service-addr=string", "Address of the service.")
        .flag("sidecar-for=string", "ID of the service that the proxy belongs to.")
        .flag("upstream=list", "NAME:ADDRESS of an upstream; may be repeated.");
  }

  private static PlannedCommand envoy() {
    return withNetworkFlags(
        new PlannedCommand(
                "connect envoy",
                "[-- ENVOY_ARGUMENT...]",
                """
                Runs Envoy as a sidecar or gateway.

                Subcommands:

                    pipe-bootstrap    Passes the bootstrap configuration to Envoy\
                """,
                AGENT)
            .flag("bootstrap", "Prints the bootstrap configuration instead of running Envoy.")
            .flag("deregister-after-critical=string", "Time until a failed gateway is removed.")
            .flag("envoy-binary=string", "Path of Envoy.")
            .flag("envoy-version=string", "Version of Envoy to generate the configuration for.")
            .flag("expose-servers", "Exposes the servers through a mesh gateway.")
            .flag("gateway=string", "Kind of gateway to run: mesh, terminating or ingress.")
            .flag("mesh-gateway", "Runs a mesh gateway; old form of -gateway=mesh.")
            .flag("namespace=value", "Namespace of the service.")
            .flag("no-central-config", "Leaves out the central configuration.")
            .flag("omit-deprecated-tags", "Leaves out old names of metrics.")
            .flag("proxy-id=string", "ID of the proxy's service.")
            .flag("register", "Registers the gateway itself.")
            .flag("service=string", "Name to register with.")
            .flag("sidecar-for=string", "ID of the service that the proxy belongs to."));
  }

  private static PlannedCommand withNetworkFlags(PlannedCommand command) {
    return command
        .flag("address=value", "Address to advertise in the LAN.")
        .flag("admin-access-log-path=string", "File for the access log of Envoy's admin interface.")
        .flag("admin-bind=string", "Address of Envoy's admin interface.")
        .flag("bind-address=list", "NAME=ADDRESS to listen on; may be repeated.")
        .flag("grpc-addr=string", "Address of the agent's gRPC port.")
        .flag("prometheus-backend-port=string", "Port to fetch the service's metrics from.")
        .flag("prometheus-scrape-path=string", "Path of the metrics.")
        .flag("wan-address=value", "Address to advertise in the WAN.");
  }
}

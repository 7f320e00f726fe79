package org.consulkv.mesh.configentry;

import static org.consulkv.server.engine.error.ApiException.refuseUnless;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Flag;

/// The rules of the entries of ingress and terminating gateways.
final class GatewayValidator {
  private static final String ANY = "*";
  private static final Set<String> PROTOCOLS = Set.of("tcp", "http", "http2", "grpc");

  /// In ascending order.
  private static final List<String> TLS_VERSIONS =
      List.of("TLSv1_0", "TLSv1_1", "TLSv1_2", "TLSv1_3");

  /// Labels of a DNS name, of which the first may be a wildcard. The last may end with a port.
  private static final Pattern HOST = Pattern.compile("(\\*\\.)?([^.*\\s]{1,63}+(\\.|$))++");

  private static final int MAX_HOST_LENGTH = 260;

  private GatewayValidator() {}

  static void ingress(Fields entry) {
    Fields tls = entry.object("TLS");
    tls(tls);
    Set<Double> ports = new HashSet<>();
    for (Fields listener : entry.objects("Listeners")) {
      refuseUnless(
          ports.add(listener.number("Port")),
          "port " + (int) listener.number("Port") + " declared on two listeners");
      listener(listener, tls);
    }
  }

  private static void listener(Fields listener, Fields gatewayTls) {
    String protocol = listener.text("Protocol");
    int port = (int) listener.number("Port");
    refuseUnless(
        PROTOCOLS.contains(protocol),
        "protocol must be 'tcp', 'http', 'http2', or 'grpc'. '"
            + protocol
            + "' is an unsupported protocol");
    List<Fields> services = listener.objects("Services");
    refuseUnless(!services.isEmpty(), "No service declared for listener with port " + port);
    boolean tcp = protocol.equals("tcp");
    refuseUnless(!tcp || services.size() == 1, "a tcp listener has one service: port " + port);
    tls(listener.object("TLS"));
    boolean hasTls = isEnabled(gatewayTls) || isEnabled(listener.object("TLS"));
    Set<String> allHosts = new TreeSet<>(FoldedName.ORDER);
    for (Fields service : services) {
      String name = service.text("Name");
      List<String> hosts = service.texts("Hosts");
      refuseUnless(!name.isEmpty(), "Service name cannot be blank: listener port " + port);
      refuseUnless(
          !tcp || (!name.equals(ANY) && hosts.isEmpty()),
          "a tcp listener takes neither hosts nor the service \"*\": port " + port);
      refuseUnless(
          !name.equals(ANY) || hosts.isEmpty(), "the service \"*\" takes no hosts: port " + port);
      for (String host : hosts) {
        host(host, hasTls);
        refuseUnless(
            allHosts.add(host),
            "the host "
                + Quoting.go(host)
                + " appears twice on port "
                + port
                + "; list it only once");
      }
    }
  }

  /// With TLS, the hosts become names in the gateway's certificate, which cannot have a bare `*`.
  private static void host(String host, boolean hasTls) {
    if (host.equals(ANY)) {
      refuseUnless(
          !hasTls, "no certificate can cover the host \"*\": name the hosts, or turn off TLS");
      return;
    }
    refuseUnless(
        host.length() <= MAX_HOST_LENGTH && HOST.matcher(host).matches(),
        "Host " + Quoting.go(host) + " is not a DNS name; a wildcard can only be its first label");
  }

  private static boolean isEnabled(Fields tls) {
    return tls.get("Enabled") instanceof Flag(boolean enabled) && enabled;
  }

  private static void tls(Fields tls) {
    int min = version(tls, "TLSMinVersion");
    int max = version(tls, "TLSMaxVersion");
    refuseUnless(max < 0 || min <= max, "TLSMinVersion must not be above TLSMaxVersion");
    refuseUnless(
        tls.texts("CipherSuites").isEmpty() || min < TLS_VERSIONS.indexOf("TLSv1_3"),
        "CipherSuites apply only to TLS 1.2 and earlier");
  }

  /// The position in [#TLS_VERSIONS]; -1 if the proxy chooses.
  private static int version(Fields tls, String field) {
    String version = tls.text(field);
    refuseUnless(
        version.isEmpty() || version.equals("TLS_AUTO") || TLS_VERSIONS.contains(version),
        field + " must be TLS_AUTO or one of " + TLS_VERSIONS + ", not " + Quoting.go(version));
    return TLS_VERSIONS.indexOf(version);
  }

  static void terminating(List<Fields> services) {
    Set<String> names = new TreeSet<>(FoldedName.ORDER);
    for (Fields service : services) {
      String name = service.text("Name");
      refuseUnless(!name.isEmpty(), "Service name cannot be blank.");
      refuseUnless(names.add(name), "Service \"" + name + "\" was specified more than once");
      // Without a CAFile the gateway uses no TLS, and would ignore its certificate.
      refuseUnless(
          service.has("CertFile") == service.has("KeyFile")
              && (service.has("CAFile") || !service.has("CertFile")),
          "Service \"" + name + "\" needs CertFile, KeyFile and CAFile for mutual TLS");
    }
  }
}

package org.consulkv.app;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.consulkv.base.release.Release;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.cluster.AddressConfig;
import org.consulkv.config.cluster.PortConfig;
import org.consulkv.environment.Version;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.net.AddressFormat;

/// The text that an agent prints before its log.
final class StartupBanner {
  private StartupBanner() {}

  static String of(AgentConfig config, String nodeId) {
    AddressConfig addresses = config.addresses();
    PortConfig ports = config.ports();
    String segment = config.role().server() ? "<all>" : "";
    return String.format(
        Locale.ROOT,
        """
        ==> Starting Consul agent...
                   Version: '%s'
                   Product: %s
                   Node ID: '%s'
                 Node name: '%s'
                Datacenter: '%s' (Segment: '%s')
                    Server: %s (Bootstrap: %s)
               Client Addr: %s (HTTP: %s, HTTPS: %s, DNS: %s)%s
              Cluster Addr: %s (LAN: %s, WAN: %s)
                   Encrypt: Gossip: %s, TLS-Outgoing: %s, TLS-Incoming: %s, Auto-Encrypt-TLS: %s

        ==> Log data will now stream in as it occurs:

        """,
        Version.NUMBER,
        Release.current().description(),
        nodeId,
        config.node().name(),
        config.node().datacenter(),
        segment,
        config.role().server(),
        config.role().bootstrap(),
        "[" + String.join(" ", addresses.client()) + "]",
        listeners(addresses.http(), ports.http(), addresses),
        listeners(addresses.https(), ports.https(), addresses),
        listeners(addresses.dns(), ports.dns(), addresses),
        webInterface(config).map(url -> "\n     Web interface: " + url).orElse(""),
        addresses.advertise(),
        ports.serfLan(),
        ports.serfWan(),
        ClusterMembership.encrypts(config),
        config.rpcTls().verifyOutgoing(),
        config.rpcTls().certificates().verifyIncoming(),
        config.rpcTls().autoEncrypt().tls() || config.rpcTls().autoEncrypt().allowTls());
  }

  /// The port alone if the protocol is served on exactly the addresses of `client_addr`.
  private static String listeners(List<ListenAddress> bound, int port, AddressConfig addresses) {
    boolean isUsual =
        bound.isEmpty()
            || bound.equals(
                addresses.client().stream().map(it -> new ListenAddress.Tcp(it, port)).toList());
    return isUsual
        ? Integer.toString(port)
        : String.join(" ", bound.stream().map(ListenAddress::toString).toList());
  }

  /// The address for a browser on this machine; empty if no TCP port serves the web interface.
  private static Optional<String> webInterface(AgentConfig config) {
    if (!config.ui().enabled()) {
      return Optional.empty();
    }
    return origin("http", config.addresses().http())
        .or(() -> origin("https", config.addresses().https()))
        .map(origin -> origin + config.ui().contentPath());
  }

  private static Optional<String> origin(String scheme, List<ListenAddress> listeners) {
    for (ListenAddress listener : listeners) {
      if (listener instanceof ListenAddress.Tcp tcp) {
        String reachable =
            switch (tcp.host()) {
              case "0.0.0.0" -> "127.0.0.1";
              case "::" -> "::1";
              default -> tcp.host();
            };
        return Optional.of(scheme + "://" + AddressFormat.hostPort(reachable, tcp.port()));
      }
    }
    return Optional.empty();
  }
}

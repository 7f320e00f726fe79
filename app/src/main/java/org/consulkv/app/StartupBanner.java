package org.consulkv.app;

import java.util.Locale;
import org.consulkv.config.AddressConfig;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.PortConfig;
import org.consulkv.node.Version;
import org.consulkv.node.cluster.ClusterMembership;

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
                   Node ID: '%s'
                 Node name: '%s'
                Datacenter: '%s' (Segment: '%s')
                    Server: %s (Bootstrap: %s)
               Client Addr: %s (HTTP: %s, HTTPS: %s, gRPC: %s, DNS: %s)
              Cluster Addr: %s (LAN: %s, WAN: %s)
                   Encrypt: Gossip: %s, TLS-Outgoing: %s, TLS-Incoming: %s, Auto-Encrypt-TLS: %s

        ==> Log data will now stream in as it occurs:

        """,
        Version.NUMBER,
        nodeId,
        config.node().name(),
        config.node().datacenter(),
        segment,
        config.role().server(),
        config.role().bootstrap(),
        "[" + String.join(" ", addresses.client()) + "]",
        ports.http(),
        ports.https(),
        // No gRPC port is opened. Only -dev shows one, as its recorded output does.
        config.role().dev() ? ports.grpc() : -1,
        ports.dns(),
        addresses.advertise(),
        ports.serfLan(),
        ports.serfWan(),
        ClusterMembership.encrypts(config),
        config.rpcTls().verifyOutgoing(),
        config.rpcTls().certificates().verifyIncoming(),
        config.rpcTls().autoEncrypt().tls() || config.rpcTls().autoEncrypt().allowTls());
  }
}

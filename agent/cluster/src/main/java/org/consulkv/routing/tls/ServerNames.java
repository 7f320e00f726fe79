package org.consulkv.routing.tls;

import java.util.regex.Pattern;
import org.consulkv.config.cluster.NodeConfig;
import org.consulkv.rpc.RpcTls;

/// The names that identify servers in certificates: `server.DATACENTER.DOMAIN`.
public final class ServerNames {
  private ServerNames() {}

  /// The name of the servers in a node's datacenter.
  public static RpcTls.ServerName of(NodeConfig node) {
    String domain = node.domain();
    return new RpcTls.ServerName(node.datacenter(), domain.substring(0, domain.length() - 1));
  }

  /// Whether a DNS name would match a server of any datacenter.
  static boolean isReserved(String name, String domain) {
    return name.matches("(?i)((.*\\.)?server|\\*)\\.[^.]+\\." + Pattern.quote(domain));
  }
}

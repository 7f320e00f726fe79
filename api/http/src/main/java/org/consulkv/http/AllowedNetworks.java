package org.consulkv.http;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.function.Predicate;
import org.consulkv.config.address.IpAddresses;

/// The networks whose clients may write, from `http_config.allow_write_http_from`. An empty list
/// allows all clients.
final class AllowedNetworks {
  private final List<Predicate<InetAddress>> networks;

  /// @param texts in CIDR notation, such as `10.0.0.0/8`
  AllowedNetworks(List<String> texts) {
    networks = texts.stream().map(IpAddresses::network).toList();
  }

  /// Whether a client may write. Clients on a Unix socket always may.
  boolean contains(SocketAddress client) {
    if (networks.isEmpty() || !(client instanceof InetSocketAddress internet)) {
      return true;
    }
    return networks.stream().anyMatch(network -> network.test(internet.getAddress()));
  }
}

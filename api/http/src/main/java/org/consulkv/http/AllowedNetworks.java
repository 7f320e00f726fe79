package org.consulkv.http;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;

/// The networks whose clients may write, from `http_config.allow_write_http_from`. An empty list
/// allows all clients.
final class AllowedNetworks {
  private final List<Network> networks = new ArrayList<>();

  private record Network(InetAddress base, int prefixLength) {
    boolean contains(InetAddress address) {
      byte[] a = base.getAddress();
      byte[] b = address.getAddress();
      if (a.length != b.length) {
        return false;
      }
      for (int bit = 0; bit < prefixLength; bit++) {
        int mask = 0x80 >> (bit & 7);
        if (((a[bit >> 3] ^ b[bit >> 3]) & mask) != 0) {
          return false;
        }
      }
      return true;
    }
  }

  /// @param texts in CIDR notation, such as `10.0.0.0/8`
  /// @throws IllegalArgumentException if a text is not in CIDR notation
  AllowedNetworks(List<String> texts) {
    for (String text : texts) {
      int slash = text.indexOf('/');
      if (slash < 0) {
        throw new IllegalArgumentException(
            "http_config.allow_write_http_from: not a network: " + text);
      }
      InetAddress base = InetAddress.ofLiteral(text.substring(0, slash));
      networks.add(new Network(base, Integer.parseInt(text.substring(slash + 1))));
    }
  }

  /// Whether a client may write. Clients on a Unix socket always may.
  boolean contains(SocketAddress client) {
    if (networks.isEmpty() || !(client instanceof InetSocketAddress internet)) {
      return true;
    }
    return networks.stream().anyMatch(network -> network.contains(internet.getAddress()));
  }
}

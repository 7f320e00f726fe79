package org.consulkv.client;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import org.consulkv.net.AddressFormat;

/// The header from which an agent behind a load balancer learns the caller's own address.
final class ConnectionEnds {
  private ConnectionEnds() {}

  /// Asks the routing table, because the HTTP client hides its sockets. That sends no packet.
  ///
  /// @param agent its URL
  /// @return empty if there is no route, as behind an HTTP proxy; the agent then takes the address
  ///   that it sees
  static Map<String, String> header(String agent) {
    URI url = URI.create(agent);
    if (url.getHost() == null) {
      return Map.of();
    }
    int port = url.getPort() >= 0 ? url.getPort() : "https".equals(url.getScheme()) ? 443 : 80;
    try (var socket = new DatagramSocket()) {
      InetAddress to = InetAddress.getByName(url.getHost());
      socket.connect(new InetSocketAddress(to, port));
      InetAddress from = socket.getLocalAddress();
      return from.isAnyLocalAddress()
          ? Map.of()
          : Map.of("X-Consul-Connection", format(from, 0) + " " + format(to, port));
    } catch (IOException _) {
      return Map.of();
    }
  }

  private static String format(InetAddress address, int port) {
    return AddressFormat.hostPort(address.getHostAddress(), port);
  }
}

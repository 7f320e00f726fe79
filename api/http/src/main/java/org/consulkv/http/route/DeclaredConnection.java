package org.consulkv.http.route;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.consulkv.net.HostPort;
import org.jspecify.annotations.Nullable;

/// The ends of a connection as its client sees them, from the header `X-Consul-Connection: FROM
/// TO`. They differ from those that the agent sees if a load balancer, a proxy or NAT is between. A
/// client could also name any address in a registration, so this is information, and permits
/// nothing.
///
/// @param from null if the client does not know it
/// @param to null if the client does not know it, or its name for the agent has several addresses
public record DeclaredConnection(@Nullable InetSocketAddress from, @Nullable InetSocketAddress to) {
  private static final String HEADER = "X-Consul-Connection";

  public static DeclaredConnection of(ApiRequest request) {
    return parse(request.header(HEADER));
  }

  static DeclaredConnection parse(String header) {
    String[] ends = header.split(" ", 3);
    return ends.length == 2
        ? new DeclaredConnection(address(ends[0]), address(ends[1]))
        : new DeclaredConnection(null, null);
  }

  private static @Nullable InetSocketAddress address(String text) {
    try {
      HostPort end = HostPort.parse(text);
      InetAddress ip = NetUtil.createInetAddressFromIpAddressString(end.host());
      return ip == null ? null : new InetSocketAddress(ip, end.port());
    } catch (IllegalArgumentException _) {
      return null; // as "-", which stands for an unknown end
    }
  }

  /// Whether the client has connected to the socket on which the agent has accepted it.
  public boolean endsAt(@Nullable SocketAddress accepted) {
    return to != null
        && accepted instanceof InetSocketAddress own
        && to.getPort() == own.getPort()
        && (to.getAddress().isAnyLocalAddress() || to.equals(own));
  }
}

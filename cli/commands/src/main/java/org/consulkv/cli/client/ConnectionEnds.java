package org.consulkv.cli.client;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import org.consulkv.net.AddressFormat;
import org.consulkv.net.Destinations;
import org.consulkv.protocol.socket.AgentAddress;

/// The value of the header `X-Consul-Connection`, from which an agent learns that a load balancer
/// is in front of it, and the caller's own address.
final class ConnectionEnds {
  private static final String UNKNOWN = "-";

  private ConnectionEnds() {}

  /// @param isProxied whether the socket leads to an HTTP proxy
  static String of(Socket socket, AgentAddress target, boolean isProxied) {
    return format(socket.getLocalAddress(), socket.getLocalPort())
        + " "
        + destination(socket, target, isProxied);
  }

  /// A name with several addresses balances too, unless they are those of this machine.
  private static String destination(Socket socket, AgentAddress target, boolean isProxied) {
    InetAddress called = socket.getInetAddress();
    if (!isProxied && (called.isLoopbackAddress() || called.equals(socket.getLocalAddress()))) {
      return format(called, target.port());
    }
    try {
      List<InetAddress> all = Destinations.resolve(target.host());
      InetAddress used = isProxied ? all.getFirst() : called;
      return hasAlternative(used, all) ? UNKNOWN : format(used, target.port());
    } catch (UnknownHostException _) {
      return UNKNOWN; // only the proxy can resolve it
    }
  }

  /// One machine often has an address of each IP version.
  private static boolean hasAlternative(InetAddress used, List<InetAddress> all) {
    return all.stream()
        .anyMatch(it -> it.getAddress().length == used.getAddress().length && !it.equals(used));
  }

  private static String format(InetAddress address, int port) {
    return AddressFormat.hostPort(new InetSocketAddress(address, port));
  }
}

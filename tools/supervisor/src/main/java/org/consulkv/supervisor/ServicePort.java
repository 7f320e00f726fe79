package org.consulkv.supervisor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.stream.Stream;

/// The TCP port of an instance.
///
/// @param address that of the instance; empty for that of the node
public record ServicePort(String address, int number) {
  private static final int CONNECT_MILLIS = 200;

  /// Whether the port accepts connections at the instance's address or at one of this machine.
  public boolean isOpen() {
    return hosts().anyMatch(this::acceptsConnections);
  }

  /// Returns why other machines probably cannot call the instance, whose port is open.
  ///
  /// @param registered its address in the catalog
  /// @param agentHost the host to which the registration was sent
  Optional<String> addressProblem(String registered, String agentHost) {
    if (isLoopback(registered) && !isLoopback(agentHost)) {
      return Optional.of("other machines cannot reach a loopback address. Give another -address");
    } else if (address.isEmpty() && !isOwn(registered)) {
      return Optional.of(
          "this machine does not have that address. Behind a load balancer or NAT, give -address");
    } else if (!acceptsConnections(registered)) {
      return Optional.of(
          "this machine cannot connect to it. Check -address, and where the program listens");
    }
    return Optional.empty();
  }

  private static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException _) {
      return false;
    }
  }

  private static boolean isOwn(String host) {
    try {
      InetAddress resolved = InetAddress.getByName(host);
      return resolved.isLoopbackAddress() || NetworkInterface.getByInetAddress(resolved) != null;
    } catch (IOException _) {
      return true; // unknown, so the attempt to connect decides
    }
  }

  private Stream<String> hosts() {
    Stream<String> given = Stream.of(address).filter(it -> !it.isEmpty());
    try {
      return Stream.concat(
          NetworkInterface.networkInterfaces()
              .flatMap(NetworkInterface::inetAddresses)
              .filter(it -> !it.isLinkLocalAddress())
              .map(InetAddress::getHostAddress),
          given);
    } catch (SocketException _) {
      return Stream.concat(Stream.of("localhost"), given); // as in a sandbox without netlink
    }
  }

  private boolean acceptsConnections(String host) {
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(host, number), CONNECT_MILLIS);
      return socket.getLocalPort() != socket.getPort(); // TCP can connect a socket to itself
    } catch (IOException _) {
      return false;
    }
  }
}

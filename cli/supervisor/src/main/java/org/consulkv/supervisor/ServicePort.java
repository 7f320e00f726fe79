package org.consulkv.supervisor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.text.Quoting;
import org.consulkv.net.MachineName;

/// The TCP port of an instance.
///
/// @param address that of the instance; empty for that of the node
public record ServicePort(String address, int number) {
  private static final int CONNECT_MILLIS = 200;

  /// The result of an attempt to connect.
  enum Answer {
    ACCEPTED,
    REFUSED,
    TIMED_OUT
  }

  /// Whether the port accepts connections at the instance's address, or without one, at any of this
  /// machine.
  public boolean isOpen() {
    return probe() == Answer.ACCEPTED;
  }

  Answer probe() {
    List<InetAddress> own = ownAddresses();
    Answer answer = Answer.REFUSED;
    for (InetAddress host : own) {
      Answer next = connect(new InetSocketAddress(host, number));
      if (next == Answer.ACCEPTED) {
        return next;
      }
      answer = next == Answer.TIMED_OUT ? next : answer;
    }
    // The program may have started a container with an address of its own.
    boolean isElsewhere = !address.isEmpty() && resolved().stream().noneMatch(own::contains);
    return isElsewhere && acceptsConnections(address) ? Answer.ACCEPTED : answer;
  }

  /// Names it in messages.
  String text() {
    return "port " + number + (address.isEmpty() ? "" : " of " + Quoting.printable(address));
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
      return isOwn(InetAddress.getByName(host));
    } catch (UnknownHostException _) {
      return true; // unknown, so the attempt to connect decides
    }
  }

  private static boolean isOwn(InetAddress host) {
    try {
      return host.isLoopbackAddress() || NetworkInterface.getByInetAddress(host) != null;
    } catch (SocketException _) {
      return true; // likewise
    }
  }

  /// Behind NAT this machine does not have the instance's address, and calls arrive at any of its
  /// own except loopback. A machine's own name often resolves to loopback only for itself.
  private List<InetAddress> ownAddresses() {
    List<InetAddress> given = resolved().stream().filter(ServicePort::isOwn).toList();
    if (given.stream().anyMatch(it -> !it.isLoopbackAddress())
        || (!given.isEmpty() && !address.equalsIgnoreCase(MachineName.VALUE))) {
      return given;
    }
    List<InetAddress> all = interfaceAddresses();
    List<InetAddress> external = all.stream().filter(it -> !it.isLoopbackAddress()).toList();
    return address.isEmpty() || external.isEmpty() ? all : external;
  }

  private List<InetAddress> resolved() {
    try {
      return address.isEmpty() ? List.of() : List.of(InetAddress.getAllByName(address));
    } catch (UnknownHostException _) {
      return List.of(); // only the callers may know the name
    }
  }

  private static List<InetAddress> interfaceAddresses() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(it -> !it.isLinkLocalAddress())
          .toList();
    } catch (SocketException _) {
      return List.of(InetAddress.getLoopbackAddress()); // as in a sandbox without netlink
    }
  }

  private boolean acceptsConnections(String host) {
    return connect(new InetSocketAddress(host, number)) == Answer.ACCEPTED;
  }

  private static Answer connect(InetSocketAddress target) {
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(target, CONNECT_MILLIS);
      // TCP can connect a socket to itself.
      return socket.getLocalPort() != socket.getPort() ? Answer.ACCEPTED : Answer.REFUSED;
    } catch (SocketTimeoutException _) {
      return Answer.TIMED_OUT;
    } catch (IOException _) {
      return Answer.REFUSED;
    }
  }
}

package org.consulkv.testkit.machine;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;

/// Finds unused ports of the loopback address, for TCP and UDP alike.
///
/// A process takes its ports from blocks that it reserves by listening on their first port, so that
/// tests in other processes do not get a port whose server has not started yet, or is restarting.
///
/// Threading: thread-safe; a port is not returned again before thousands of others.
public final class FreePort {
  // Below the ephemeral ports: while a node is down, a client could otherwise use its port.
  private static final int FIRST = 10_000;
  private static final int COUNT = 10_000;
  private static final int BLOCK = 100;
  private static final int MAX_RESERVED_BLOCKS = 10;

  private static final Deque<ServerSocket> RESERVATIONS = new ArrayDeque<>();
  private static int offset = (int) (ProcessHandle.current().pid() * BLOCK % COUNT);

  private FreePort() {}

  /// Returns an unused port.
  ///
  /// @throws AssertionError if there is none
  public static synchronized int next() {
    for (int tries = 0; tries < COUNT; tries++) {
      int port = FIRST + offset;
      boolean startsBlock = offset % BLOCK == 0;
      offset = (offset + (startsBlock && !reserve(port) ? BLOCK : 1)) % COUNT;
      if (!startsBlock && isUnused(port)) {
        return port;
      }
    }
    throw new AssertionError("no free port");
  }

  private static boolean reserve(int port) {
    try {
      RESERVATIONS.addLast(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
      if (RESERVATIONS.size() > MAX_RESERVED_BLOCKS) {
        RESERVATIONS.removeFirst().close();
      }
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }

  /// Also asks for the wildcard address, which a listener on any address of the machine blocks. The
  /// probe does not listen, because a process that another thread is starting may inherit it.
  static boolean isUnused(int port) {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (DatagramSocket _ = new DatagramSocket(port, loopback)) {
      probe(new InetSocketAddress(loopback, port));
      probe(new InetSocketAddress(port));
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }

  private static void probe(InetSocketAddress address) throws IOException {
    try (var socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(address);
    }
  }
}

package org.consulkv.embedded;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Finds ports of the loopback address that are free for TCP and UDP. An agent cannot bind port 0,
/// because it advertises the ports of its configuration.
///
/// Threading: thread-safe; a port is not returned again before thousands of others.
final class LoopbackPorts {
  // Below the ephemeral ports, which outgoing connections take at any time, and above those of
  // sidecars.
  private static final int FIRST = 22_000;
  private static final int COUNT = 10_000;
  private static final int ATTEMPTS = 1000;
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

  private LoopbackPorts() {}

  static int next() throws IOException {
    InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    for (int attempt = 1; ; attempt++) {
      int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
      try (var _ = new ServerSocket(port, 1, loopback);
          var _ = new DatagramSocket(port, loopback)) {
        return port;
      } catch (IOException e) {
        if (attempt == ATTEMPTS) {
          throw new IOException("no free port on 127.0.0.1", e);
        }
      }
    }
  }
}

package org.consulkv.benchmarks.load;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.consulkv.app.Main;

/// Runs the program with one more thread, which answers each byte on a Unix socket with the number
/// of bytes that all other threads have allocated. Requesting the agent's metrics instead would
/// allocate far more than the operation that is counted.
public final class AllocationProbe {
  static final String THREAD = "probe";
  static final String SOCKET_PROPERTY = "probe.socket";

  public static void main(String[] args) throws IOException {
    ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    listener.bind(UnixDomainSocketAddress.of(System.getProperty(SOCKET_PROPERTY)));
    Thread.ofPlatform().name(THREAD).daemon().start(() -> serve(listener));
    Main.main(args);
  }

  private static void serve(ServerSocketChannel listener) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    ByteBuffer buffer = ByteBuffer.allocateDirect(Long.BYTES);
    try (SocketChannel test = listener.accept()) {
      while (test.read(buffer.clear()) > 0) {
        long bytes =
            threads.getTotalThreadAllocatedBytes() - threads.getCurrentThreadAllocatedBytes();
        test.write(buffer.clear().putLong(bytes).flip());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private AllocationProbe() {}
}

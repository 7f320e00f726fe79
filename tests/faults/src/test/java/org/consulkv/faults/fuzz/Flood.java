package org.consulkv.faults.fuzz;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.binary.Bytes;

/// Opens many connections to one port that send the same input.
///
/// Threading: confined to one thread; each connection has two threads of its own.
final class Flood implements AutoCloseable {
  private final List<Socket> sockets = new ArrayList<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  private interface ConnectionTask {
    void run() throws IOException;
  }

  /// Opens the connections, or as many as this machine allows.
  static Flood start(int port, int connections, Bytes input) {
    return start(port, connections, input, Bytes.EMPTY);
  }

  /// The same, followed by further input one byte at a time.
  static Flood start(int port, int connections, Bytes input, Bytes slow) {
    Flood flood = new Flood();
    try {
      for (int i = 0; i < connections; i++) {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        flood.sockets.add(socket);
        flood.execute(() -> flood.write(socket.getOutputStream(), input, slow));
        flood.execute(() -> socket.getInputStream().transferTo(OutputStream.nullOutputStream()));
      }
    } catch (IOException tooMany) {
      return flood;
    }
    return flood;
  }

  private void write(OutputStream out, Bytes input, Bytes slow) throws IOException {
    out.write(input.shared());
    try {
      for (int i = 0; i < slow.length() && !stopped.await(50, TimeUnit.MILLISECONDS); i++) {
        out.write(slow.at(i));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void execute(ConnectionTask part) {
    threads.execute(() -> {
      try {
        part.run();
      } catch (IOException closed) {
        // Closed by the server, which may defend itself, or by [#close].
      }
    });
  }

  int connections() {
    return sockets.size();
  }

  /// Waits until the server has closed all connections, or for this time.
  void awaitEnd(Duration timeout) {
    threads.shutdown();
    try {
      boolean _ = threads.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    stopped.countDown();
    for (Socket socket : sockets) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new AssertionError("cannot close a connection", e);
      }
    }
    threads.close();
  }
}

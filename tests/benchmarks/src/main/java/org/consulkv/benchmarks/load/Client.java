package org.consulkv.benchmarks.load;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// A connection that waits for each response; prepares measurements.
///
/// Threading: confined to one thread.
final class Client implements AutoCloseable {
  private static final long START_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(300);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final SocketChannel channel;
  private final ByteBuffer received = ByteBuffer.allocateDirect(1 << 16);
  private final ResponseParser answer = new ResponseParser();
  private long responseBytes;

  private Client(SocketChannel channel) {
    this.channel = channel;
  }

  static Client connect(InetSocketAddress server) throws IOException {
    SocketChannel channel = SocketChannel.open(server);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    return new Client(channel);
  }

  /// Repeats the request until its status is 200; returns the time of that response as
  /// [System#nanoTime].
  static long awaitOk(ServerProcess server, ByteBuffer request) throws IOException {
    long start = System.nanoTime();
    while (System.nanoTime() - start < START_LIMIT_NANOS) {
      try (Client client = connect(server.http())) {
        if (client.ask(request.rewind()) == 200) {
          return System.nanoTime();
        }
      } catch (ConnectException e) {
        server.checkAlive(); // not listening yet
      }
      LockSupport.parkNanos(RETRY_NANOS);
    }
    throw new IOException("timed out waiting for the agent:\n" + server.log());
  }

  /// Sends a request and returns the status of the response.
  int ask(ByteBuffer request) throws IOException {
    send(request);
    return await();
  }

  void send(ByteBuffer request) throws IOException {
    while (request.hasRemaining()) {
      channel.write(request);
    }
  }

  int await() throws IOException {
    responseBytes = 0;
    do {
      responseBytes += read().remaining();
    } while (!answer.feed(received));
    return answer.status();
  }

  /// Reads an endless response until this text has arrived, and discards what was read.
  void awaitText(String text) throws IOException {
    var arrived = new StringBuilder();
    while (arrived.indexOf(text) < 0) {
      arrived.append(StandardCharsets.ISO_8859_1.decode(read()));
    }
  }

  private ByteBuffer read() throws IOException {
    if (channel.read(received.clear()) < 0) {
      throw new EOFException("the server closed the connection");
    }
    return received.flip();
  }

  /// `X-Consul-Index` of the last response.
  long index() {
    return answer.index();
  }

  /// The length of the last response, with its headers.
  long responseBytes() {
    return responseBytes;
  }

  /// Sends a request that must succeed.
  void sendOk(ByteBuffer request) throws IOException {
    int status = ask(request);
    if (status != 200) {
      throw new IOException("status " + status);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}

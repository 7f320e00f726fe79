package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/// A keep-alive connection with at most one request in flight.
///
/// Threading: confined to the thread of its [ClientLoop].
final class Connection implements AutoCloseable {
  final int number;
  final SocketChannel channel;
  final ResponseParser answer = new ResponseParser();
  private final byte @Nullable [] tokenHeader;
  private ByteBuffer requestWithToken = ByteBuffer.allocate(0);
  private long sentNanos;

  private Connection(int number, SocketChannel channel, @Nullable String secret) {
    this.tokenHeader =
        secret == null ? null : ("X-Consul-Token: " + secret + "\r\n").getBytes(ISO_8859_1);
    this.number = number;
    this.channel = channel;
  }

  static Connection open(int number, ServerProcess server, Security security) throws IOException {
    SocketChannel channel = SocketChannel.open(server.http());
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.configureBlocking(false);
    return new Connection(number, channel, security.secret());
  }

  /// Sends a request. Requests are smaller than the send buffer, which is empty, so this does not
  /// block.
  void send(ByteBuffer request) throws IOException {
    sentNanos = System.nanoTime();
    ByteBuffer bytes = tokenHeader == null ? request : withHeader(request, tokenHeader);
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
  }

  /// Copies a request and inserts a header after its first line.
  private ByteBuffer withHeader(ByteBuffer request, byte[] header) {
    int length = request.remaining() + header.length;
    if (requestWithToken.capacity() < length) {
      requestWithToken = ByteBuffer.allocateDirect(length);
    }
    requestWithToken.clear();
    byte next;
    do {
      next = request.get();
      requestWithToken.put(next);
    } while (next != '\n');
    return requestWithToken.put(header).put(request).flip();
  }

  /// Reads what has arrived; returns -1 at the end of the stream.
  int read(ByteBuffer received) throws IOException {
    return channel.read(received);
  }

  /// Time at which the last request was sent.
  long sentNanos() {
    return sentNanos;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}

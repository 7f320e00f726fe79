package org.consulkv.benchmarks.load;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLParameters;

/// A socket of a caller of an [OpenLoop], with at most one request in flight. No method blocks.
///
/// Threading: confined to one thread.
abstract class CallerConnection {
  /// The status while the response is incomplete.
  static final int PENDING = 0;

  final SelectionKey key;

  interface Opener {
    CallerConnection open(Selector selector, InetSocketAddress source, InetSocketAddress target)
        throws IOException;
  }

  CallerConnection(Selector selector, SelectableChannel channel) throws IOException {
    key = channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
  }

  /// Starts to send a request. The caller may reuse the buffer afterwards.
  abstract void send(ByteBuffer request) throws IOException;

  /// Continues after the selector has reported the socket. Returns an HTTP status or [#PENDING].
  abstract int advance(ByteBuffer scratch) throws IOException;

  final void close() throws IOException {
    key.channel().close();
  }

  /// HTTP/1.1 over TCP.
  static class Http extends CallerConnection {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final SocketChannel channel;
    private final ResponseParser response = new ResponseParser();
    private ByteBuffer unsent = NOTHING;

    Http(Selector selector, InetSocketAddress source, InetSocketAddress target) throws IOException {
      super(selector, SocketChannel.open(StandardProtocolFamily.INET));
      channel = (SocketChannel) key.channel();
      try {
        channel
            .setOption(StandardSocketOptions.SO_REUSEADDR, true)
            .setOption(StandardSocketOptions.TCP_NODELAY, true)
            .bind(source)
            .connect(target);
      } catch (IOException e) {
        channel.close();
        throw e;
      }
    }

    @Override
    void send(ByteBuffer request) throws IOException {
      write(request);
    }

    /// Writes after what is still unsent, and keeps a copy of what the socket does not take.
    final void write(ByteBuffer bytes) throws IOException {
      if (!unsent.hasRemaining() && channel.finishConnect()) {
        channel.write(bytes);
      }
      if (bytes.hasRemaining()) {
        unsent = join(unsent, bytes);
        key.interestOps(
            channel.isConnected()
                ? SelectionKey.OP_READ | SelectionKey.OP_WRITE
                : SelectionKey.OP_CONNECT);
      }
    }

    @Override
    final int advance(ByteBuffer scratch) throws IOException {
      if (!channel.finishConnect()) {
        return PENDING;
      }
      // Reads first: an agent may refuse a request and close without reading all of it.
      if (channel.read(scratch.clear()) < 0) {
        throw new EOFException();
      }
      int status = received(scratch.flip());
      if (status == PENDING && unsent.hasRemaining()) {
        channel.write(unsent);
        key.interestOps(SelectionKey.OP_READ | (unsent.hasRemaining() ? SelectionKey.OP_WRITE : 0));
      }
      return status;
    }

    int received(ByteBuffer bytes) throws IOException {
      return response.feed(bytes) ? response.status() : PENDING;
    }
  }

  /// HTTP/1.1 over TLS. Like Go's client by default, it never resumes a session.
  static final class Https extends Http {
    private static final int RECORD_BYTES = 17 * 1024;

    private final SSLEngine engine;
    private final ByteBuffer output;
    private ByteBuffer request = Http.NOTHING;
    private ByteBuffer partialRecord = Http.NOTHING;

    private Https(
        SSLContext context,
        ByteBuffer output,
        Selector selector,
        InetSocketAddress source,
        InetSocketAddress target)
        throws IOException {
      super(selector, source, target);
      this.output = output;
      engine = context.createSSLEngine();
      engine.setUseClientMode(true);
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setNamedGroups(new String[] {"x25519"}); // one key for each handshake, not two
      engine.setSSLParameters(parameters);
    }

    /// The connections share a buffer, so they must all be on one thread.
    static Opener opener(SSLContext context) {
      ByteBuffer output = ByteBuffer.allocate(2 * RECORD_BYTES);
      return (selector, source, target) -> new Https(context, output, selector, source, target);
    }

    @Override
    void send(ByteBuffer bytes) throws IOException {
      request = bytes;
      encrypt();
      request = join(Http.NOTHING, bytes);
    }

    /// Sends what the handshake needs, or the request once that is complete.
    private void encrypt() throws IOException {
      SSLEngineResult result;
      do {
        for (Runnable task; (task = engine.getDelegatedTask()) != null; ) {
          task.run();
        }
        result = engine.wrap(request, output.clear());
        write(output.flip());
      } while (result.bytesProduced() > 0);
    }

    @Override
    int received(ByteBuffer bytes) throws IOException {
      ByteBuffer input = partialRecord.hasRemaining() ? join(partialRecord, bytes) : bytes;
      int status = PENDING;
      while (input.hasRemaining()) {
        SSLEngineResult result = engine.unwrap(input, output.clear());
        if (result.bytesProduced() > 0) {
          status = super.received(output.flip());
        }
        if (result.getStatus() != SSLEngineResult.Status.OK) {
          break;
        }
        if (result.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING) {
          encrypt();
        }
      }
      partialRecord = join(Http.NOTHING, input);
      return status;
    }
  }

  private static ByteBuffer join(ByteBuffer first, ByteBuffer second) {
    return ByteBuffer.allocate(first.remaining() + second.remaining())
        .put(first)
        .put(second)
        .flip();
  }

  /// DNS over UDP. `REFUSED` counts as status 429, and any other error as 500.
  static final class Dns extends CallerConnection {
    private static final int REFUSED = 5;

    private final DatagramChannel channel;

    Dns(Selector selector, InetSocketAddress source, InetSocketAddress target) throws IOException {
      super(selector, DatagramChannel.open(StandardProtocolFamily.INET));
      channel = (DatagramChannel) key.channel();
      try {
        channel.bind(source).connect(target);
      } catch (IOException e) {
        channel.close();
        throw e;
      }
    }

    @Override
    void send(ByteBuffer request) throws IOException {
      channel.write(request);
    }

    @Override
    int advance(ByteBuffer scratch) throws IOException {
      if (channel.read(scratch.clear()) == 0) {
        return PENDING;
      }
      return switch (scratch.get(3) & 15) {
        case 0 -> 200;
        case REFUSED -> 429;
        default -> 500;
      };
    }
  }
}

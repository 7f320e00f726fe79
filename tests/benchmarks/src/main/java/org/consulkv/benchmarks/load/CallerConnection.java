package org.consulkv.benchmarks.load;

import io.netty.handler.ssl.SslContext;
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
import org.jspecify.annotations.Nullable;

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

  void close() throws IOException {
    key.channel().close();
  }

  /// HTTP/1.1 over TCP.
  static class Http extends CallerConnection {
    private final SocketChannel channel;
    private final ResponseParser response = new ResponseParser();
    private ByteBuffer unsent = TlsStream.NOTHING;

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

    final boolean isConnected() throws IOException {
      return channel.finishConnect();
    }

    /// Writes after what is still unsent, and keeps a copy of what the socket does not take.
    final void write(ByteBuffer bytes) throws IOException {
      if (!unsent.hasRemaining() && channel.finishConnect()) {
        channel.write(bytes);
      }
      if (bytes.hasRemaining()) {
        unsent = TlsStream.join(unsent, bytes);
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

  /// HTTP/1.1 over TLS. As in real clients, the handshake starts when the connection is
  /// established, so a connection that the server never accepts costs no key share.
  static final class Https extends Http {
    private final SslContext context;
    private @Nullable TlsStream tls;
    private ByteBuffer firstRequest = TlsStream.NOTHING;
    private int status;

    private Https(
        SslContext context, Selector selector, InetSocketAddress source, InetSocketAddress target)
        throws IOException {
      super(selector, source, target);
      this.context = context;
    }

    static Opener opener(SslContext context) {
      return (selector, source, target) -> new Https(context, selector, source, target);
    }

    @Override
    void send(ByteBuffer request) throws IOException {
      if (isConnected()) {
        tls().send(request);
      } else {
        firstRequest = TlsStream.join(TlsStream.NOTHING, request);
        key.interestOps(SelectionKey.OP_CONNECT);
      }
    }

    private TlsStream tls() {
      if (tls == null) {
        tls = new TlsStream(context, this::write);
      }
      return tls;
    }

    @Override
    int received(ByteBuffer records) throws IOException {
      if (tls == null) {
        key.interestOps(SelectionKey.OP_READ);
        tls().send(firstRequest);
      }
      status = PENDING;
      tls().receive(records, bytes -> status = super.received(bytes));
      return status;
    }

    @Override
    void close() throws IOException {
      if (tls != null) {
        tls.close();
      }
      super.close();
    }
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

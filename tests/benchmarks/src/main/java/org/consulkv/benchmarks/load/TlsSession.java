package org.consulkv.benchmarks.load;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;

/// The client side of TLS on one connection. It uses the distribution's BoringSSL, to leave the
/// cores to the server.
///
/// Threading: confined to the thread of its [ClientLoop].
final class TlsSession {
  private final SocketChannel channel;
  private final SSLEngine engine;
  private final ByteBuffer incoming = ByteBuffer.allocateDirect(1 << 17);
  private final ByteBuffer outgoing = ByteBuffer.allocateDirect(1 << 15);

  /// Performs the handshake on a channel in blocking mode.
  TlsSession(SocketChannel channel, Path caFile) throws IOException {
    this.channel = channel;
    engine =
        SslContextBuilder.forClient()
            .trustManager(caFile.toFile())
            .build()
            .newEngine(ByteBufAllocator.DEFAULT, "localhost", 0);
    engine.beginHandshake();
    ByteBuffer discarded = ByteBuffer.allocate(incoming.capacity());
    while (engine.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> write(ByteBuffer.allocate(0));
        default -> {
          int consumed = engine.unwrap(incoming.flip(), discarded).bytesConsumed();
          incoming.compact();
          if (consumed == 0 && channel.read(incoming) < 0) {
            throw new EOFException("the server closed the connection during the TLS handshake");
          }
        }
      }
    }
  }

  /// Encrypts and sends one record.
  void write(ByteBuffer plaintext) throws IOException {
    engine.wrap(plaintext, outgoing.clear());
    outgoing.flip();
    while (outgoing.hasRemaining()) {
      channel.write(outgoing);
    }
  }

  /// Decrypts the complete records that have arrived; returns -1 at the end of the stream.
  int read(ByteBuffer plaintext) throws IOException {
    int count = channel.read(incoming);
    incoming.flip();
    boolean progress = true;
    while (progress && incoming.hasRemaining()) {
      progress = engine.unwrap(incoming, plaintext).bytesConsumed() > 0;
    }
    incoming.compact();
    return count;
  }
}

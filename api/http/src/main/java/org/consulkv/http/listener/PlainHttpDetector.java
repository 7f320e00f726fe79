package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import java.nio.charset.StandardCharsets;
import org.consulkv.rpc.HandshakeFailures;
import org.consulkv.server.engine.error.ErrorKind;

/// Explains the mistake to a client that sends plain HTTP to an HTTPS listener, and discards its
/// request. It precedes the TLS handler, and removes itself from other connections.
///
/// Threading: confined to the event loop of the connection.
final class PlainHttpDetector extends ChannelInboundHandlerAdapter {
  private static final String TEXT = "Client sent an HTTP request to an HTTPS server.\n";
  private static final String RESPONSE =
      "HTTP/1.0 400 Bad Request\r\n"
          + ErrorHeaders.lines(ErrorKind.TLS_REQUIRED, ErrorHeaders.Effect.NONE)
          + "Content-Length: "
          + TEXT.length()
          + "\r\n\r\n"
          + TEXT;

  private boolean refused;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (!refused && !startsWithMethod(bytes)) {
      context.fireChannelRead(bytes);
      context.pipeline().remove(this);
      return;
    }
    bytes.release();
    if (!refused) {
      refused = true;
      refuse(context);
    }
  }

  /// A TLS record starts with a control character.
  private static boolean startsWithMethod(ByteBuf bytes) {
    int first = bytes.isReadable() ? bytes.getByte(bytes.readerIndex()) : 0;
    return first >= 'A' && first <= 'Z';
  }

  /// Closing at once would reset the connection if a body is still arriving.
  private static void refuse(ChannelHandlerContext context) {
    HandshakeFailures.HTTPS.log(ClientAddress.of(context.channel()), "the client sent plain HTTP");
    var _ =
        context
            .writeAndFlush(Unpooled.copiedBuffer(RESPONSE, StandardCharsets.US_ASCII))
            .addListener(_ -> {
              if (context.channel() instanceof DuplexChannel duplex) {
                ChannelWrites.shutdownOutput(duplex);
              }
            });
    ChannelWrites.closeAfter(context.channel(), HttpLimits.LINGER);
  }
}

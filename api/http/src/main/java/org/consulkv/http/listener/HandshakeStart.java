package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import org.consulkv.rpc.SocketTransport;

/// Passes the first message of a connection to the TLS handler, which follows it, and charges the
/// time for the reply to the [AcceptLimiter]. It removes itself after that reply, because the
/// message may arrive in several reads.
///
/// If the client has left already, it closes the connection instead. Such a client cannot have sent
/// a request, and its handshake would cost more than most requests do.
///
/// Threading: confined to the event loop of the connection.
final class HandshakeStart extends ChannelDuplexHandler {
  private final AcceptLimiter limiter;
  private boolean hasReplied;

  HandshakeStart(AcceptLimiter limiter) {
    this.limiter = limiter;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (SocketTransport.hasPeerClosed(context.channel())) {
      ReferenceCountUtil.release(message);
      limiter.handshakeAbandoned(SocketTransport.sinceLastData(context.channel()));
      var _ = context.close();
      return;
    }
    long startNanos = System.nanoTime();
    context.fireChannelRead(message);
    limiter.chargeHandshake(System.nanoTime() - startNanos);
    if (hasReplied) {
      context.pipeline().remove(this);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    hasReplied |= message instanceof ByteBuf bytes && bytes.isReadable();
    var _ = context.write(message, promise);
  }
}

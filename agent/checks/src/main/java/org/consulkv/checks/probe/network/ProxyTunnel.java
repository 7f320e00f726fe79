package org.consulkv.checks.probe.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.util.function.Consumer;
import org.consulkv.net.HostPort;
import org.consulkv.net.HttpProxy;
import org.consulkv.net.TunnelHandshake;

/// Asks a proxy for a tunnel, and then passes the connection on as if it had just been opened.
final class ProxyTunnel extends ChannelInitializer<Channel> {
  private final HttpProxy proxy;
  private final HostPort target;
  private final ChannelHandler next;
  private final Consumer<Throwable> failed;

  /// @param failed receives the reason if there is no tunnel
  ProxyTunnel(HttpProxy proxy, HostPort target, ChannelHandler next, Consumer<Throwable> failed) {
    this.proxy = proxy;
    this.target = target;
    this.next = next;
    this.failed = failed;
  }

  @Override
  protected void initChannel(Channel channel) {
    channel.pipeline().addLast(new Handler());
  }

  /// Threading: confined to the event loop.
  private final class Handler extends SimpleChannelInboundHandler<ByteBuf> {
    private final TunnelHandshake handshake = new TunnelHandshake(proxy, target);
    private boolean ended;

    @Override
    public void channelActive(ChannelHandlerContext context) {
      var _ = context.writeAndFlush(Unpooled.wrappedBuffer(handshake.request()));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf part) throws IOException {
      while (!ended && part.isReadable()) {
        byte[] answer = handshake.receive(part.readByte());
        if (answer.length > 0) {
          var _ = context.writeAndFlush(Unpooled.wrappedBuffer(answer));
        }
        if (handshake.isComplete()) {
          ended = true;
          context.pipeline().addLast(next);
          context.fireChannelActive();
          context.fireChannelRead(part.retain());
          context.pipeline().remove(this);
        }
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      exceptionCaught(context, new IOException("proxyconnect: EOF"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (!ended) {
        ended = true;
        failed.accept(cause);
      }
      var _ = context.close();
    }
  }
}

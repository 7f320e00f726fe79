package org.consulkv.checks.probe.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandler;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.checks.probe.ProbeException;
import org.jspecify.annotations.Nullable;

/// One request of an HTTP check on its own connection, which is closed after the response.
final class HttpExchange extends ChannelInitializer<Channel> {
  private final ByteBuf request;
  private final @Nullable Function<Channel, SslHandler> tls;
  private final HttpResponseParser response;
  private final Runnable done;
  private final Consumer<Throwable> failed;

  /// @param request the bytes to send, on the heap
  /// @param tls creates the TLS handler of a connection; null for a connection without TLS
  /// @param response parses the response
  /// @param done runs on the event loop when the response is complete, or has ended after its
  ///   headers
  /// @param failed receives the reason if the headers did not arrive completely
  HttpExchange(
      ByteBuf request,
      @Nullable Function<Channel, SslHandler> tls,
      HttpResponseParser response,
      Runnable done,
      Consumer<Throwable> failed) {
    this.request = request;
    this.tls = tls;
    this.response = response;
    this.done = done;
    this.failed = failed;
  }

  @Override
  protected void initChannel(Channel channel) {
    if (tls != null) {
      channel.pipeline().addLast(tls.apply(channel));
    }
    channel.pipeline().addLast(new Handler());
  }

  /// Threading: confined to the event loop.
  private final class Handler extends SimpleChannelInboundHandler<ByteBuf> {
    private boolean ended;

    @Override
    public void channelActive(ChannelHandlerContext context) {
      var _ = context.writeAndFlush(request.retainedDuplicate());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf part) {
      if (!ended && response.read(part)) {
        end(context, null);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      String reason = response.hasStarted() ? "unexpected EOF" : "EOF";
      end(context, response.status().isPresent() ? null : new ProbeException(reason, null));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      end(context, cause);
    }

    private void end(ChannelHandlerContext context, @Nullable Throwable cause) {
      if (ended) {
        return;
      }
      ended = true;
      var _ = context.close();
      if (cause == null || response.status().isPresent()) {
        response.ended(cause == null);
        done.run();
      } else {
        failed.accept(cause);
      }
    }
  }
}

package org.consulkv.checks.probe.command;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.checks.probe.ProbeException;
import org.jspecify.annotations.Nullable;

/// One request of the Docker API on its own connection, which is closed after the response.
final class DockerRequest extends ChannelInitializer<Channel> {
  /// Receives the result of the request on the event loop: either `completed` or `failed`.
  interface Listener {
    /// A part of the body. The buffer is only valid during the call.
    void body(ByteBuf part);

    /// The response is complete.
    void completed(HttpResponse response);

    /// The response is missing or incomplete.
    void failed(Throwable cause);
  }

  private final Supplier<FullHttpRequest> request;
  private final Listener listener;

  /// @param request creates the request when the connection is open
  DockerRequest(Supplier<FullHttpRequest> request, Listener listener) {
    this.request = request;
    this.listener = listener;
  }

  /// The callback for a connection that could not be opened.
  Consumer<Throwable> onConnectFailure() {
    return listener::failed;
  }

  @Override
  protected void initChannel(Channel channel) {
    channel.pipeline().addLast(new HttpClientCodec(), new ResponseHandler());
  }

  /// Threading: confined to the event loop.
  private final class ResponseHandler extends SimpleChannelInboundHandler<HttpObject> {
    private @Nullable HttpResponse response;
    private boolean ended;

    @Override
    public void channelActive(ChannelHandlerContext context) {
      var _ = context.writeAndFlush(request.get());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
      if (message.decoderResult().isFailure()) {
        fail(
            context,
            new ProbeException("malformed HTTP response", message.decoderResult().cause()));
        return;
      }
      if (message instanceof HttpResponse head) {
        response = head.status().codeClass() == HttpStatusClass.INFORMATIONAL ? null : head;
      }
      if (ended || response == null) {
        return;
      }
      if (message instanceof HttpContent part) {
        listener.body(part.content());
      }
      if (message instanceof LastHttpContent) {
        ended = true;
        var _ = context.close();
        listener.completed(response);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      fail(context, new ProbeException("EOF", null));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      fail(context, cause);
    }

    private void fail(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
      if (!ended) {
        ended = true;
        listener.failed(cause);
      }
    }
  }
}

package org.consulkv.checks.probe.http2;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.probe.FirstResult;
import org.consulkv.checks.probe.ProbeException;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.probe.network.GoErrorMessages;
import org.consulkv.checks.probe.network.ProbeNetwork;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.net.HostPort;
import org.consulkv.net.HttpProxy;
import org.jspecify.annotations.Nullable;

/// Opens HTTP/2 connections, with TLS or with prior knowledge.
final class Http2Connector {
  /// Handles an open connection. If it ends early, the probe fails.
  ///
  /// Threading: confined to the event loop.
  abstract static class ConnectionHandler extends Http2ChannelDuplexHandler {
    private final Consumer<CheckResult> done;

    ConnectionHandler(Consumer<CheckResult> done) {
      this.done = done;
    }

    /// Called when the connection is ready, after the codec was added to the pipeline.
    abstract void ready(ChannelHandlerContext context);

    /// The result for a connection that failed for this reason.
    abstract CheckResult failure(String reason);

    final void finish(ChannelHandlerContext context, CheckResult result) {
      done.accept(result);
      var _ = context.close();
    }

    @Override
    public final void channelInactive(ChannelHandlerContext context) {
      finish(context, failure("EOF"));
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      finish(context, failure(GoErrorMessages.text(cause)));
    }
  }

  private final ProbeNetwork network;
  private final boolean useTls;
  private final boolean useProxy;
  private final Probe.Tls tls;

  /// @param useProxy whether `HTTPS_PROXY` applies, as it does to gRPC with and without TLS
  Http2Connector(ProbeNetwork network, boolean useTls, Probe.Tls tls, boolean useProxy) {
    this.useProxy = useProxy;
    this.network = network;
    this.useTls = useTls;
    this.tls = tls;
  }

  /// @param connectionHandler creates the handler of the connection, which reports to its argument
  /// @param failure the result for the reason why no connection could be opened
  Prober.Running connect(
      String address,
      Function<FirstResult, ConnectionHandler> connectionHandler,
      Function<String, CheckResult> failure,
      Consumer<CheckResult> done) {
    HostPort target;
    try {
      target = HostPort.parse(address);
    } catch (IllegalArgumentException e) {
      done.accept(failure.apply("dial tcp: " + e.getMessage()));
      return Prober.Running.NONE;
    }
    FirstResult firstResult = new FirstResult(done);
    Consumer<Throwable> failed = e -> firstResult.accept(failure.apply(GoErrorMessages.text(e)));
    Optional<HttpProxy> proxy;
    try {
      proxy = useProxy ? network.proxy(true, target) : Optional.empty();
    } catch (IllegalArgumentException e) {
      failed.accept(new ProbeException(String.valueOf(e.getMessage()), e));
      return Prober.Running.NONE;
    }
    return network.connect(
        target,
        proxy,
        new ChannelInitializer<Channel>() {
          @Override
          protected void initChannel(Channel channel) {
            SslHandler handshake =
                useTls ? network.tls().handler(channel.alloc(), tls, target, true) : null;
            if (handshake != null) {
              channel.pipeline().addLast(handshake);
            }
            channel
                .pipeline()
                .addLast(new ConnectionSetup(handshake, connectionHandler.apply(firstResult)));
          }
        },
        failed);
  }

  /// Replaces itself with the codec and the handler when the connection is open.
  private static final class ConnectionSetup extends ChannelDuplexHandler {
    private final @Nullable SslHandler handshake;
    private final ConnectionHandler connectionHandler;

    ConnectionSetup(@Nullable SslHandler handshake, ConnectionHandler connectionHandler) {
      this.handshake = handshake;
      this.connectionHandler = connectionHandler;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      if (handshake == null) {
        ready(context);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (!(event instanceof SslHandshakeCompletionEvent completion) || handshake == null) {
        return;
      }
      if (!completion.isSuccess()) {
        exceptionCaught(context, completion.cause());
      } else { // also without ALPN, which TLS terminators in front of gRPC servers often lack
        ready(context);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      exceptionCaught(context, new ProbeException("EOF", null));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      connectionHandler.finish(context, connectionHandler.failure(GoErrorMessages.text(cause)));
    }

    private void ready(ChannelHandlerContext context) {
      Http2FrameCodec codec =
          Http2FrameCodecBuilder.forClient()
              .initialSettings(new Http2Settings().pushEnabled(false))
              .build();
      context.pipeline().addLast(codec, connectionHandler);
      context.pipeline().remove(this);
      connectionHandler.ready(context.pipeline().context(connectionHandler));
    }
  }
}

package org.consulkv.interop.rpc.subscribe;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.consulkv.interop.rpc.wire.ErrorTexts;
import org.consulkv.server.engine.gateway.Envelope;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The HTTP/2 connection of one agent. An agent sends all subscriptions to one server until their
/// connection ends, so this is closed when the server cannot keep them up to date.
///
/// Threading: the channel's event loop.
final class GrpcConnection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server.rpc");

  /// A mesh gateway subscribes to every service.
  private static final int STREAMS = 4096;

  /// With more resets, the connection is closed. An agent can cancel all its subscriptions.
  private static final int RESETS = STREAMS;

  private static final int RESET_SECONDS = 10;
  private static final int MAX_HEADER_BYTES = 4096;

  /// Events are written only while the socket has room, so this is exceeded by other replies.
  private static final int MAX_UNSENT_BYTES = 1 << 20;

  /// An agent is pinged after such a silence, and disconnected after another. It sends pings of its
  /// own after 30 s.
  private static final int SILENT_SECONDS = 60;

  private static final Duration PREFACE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration TICK = Duration.ofSeconds(1);

  private final Subscriptions.ServerState server;
  private final Duration maxLeaderless;
  private final Http2FrameCodec codec = new CodecBuilder().build();
  private final Set<Channel> streams = new HashSet<>();
  private Duration age = Duration.ZERO;
  private boolean greeted;
  private @Nullable Future<?> ticks;

  GrpcConnection(Subscriptions.ServerState server, Duration maxLeaderless) {
    this.server = server;
    this.maxLeaderless = maxLeaderless;
  }

  private static final class CodecBuilder extends Http2FrameCodecBuilder {
    CodecBuilder() {
      // Priorities are ignored: their tree would be work that the client controls.
      var state = new DefaultHttp2Connection(true);
      var distributor = new UniformStreamByteDistributor(state);
      state.remote().flowController(new DefaultHttp2RemoteFlowController(state, distributor));
      // The setting alone applies only after the client has acknowledged it.
      state.remote().maxActiveStreams(STREAMS);
      connection(state);
      initialSettings(
          new Http2Settings().maxConcurrentStreams(STREAMS).maxHeaderListSize(MAX_HEADER_BYTES));
      // Responses use no header table, because the client would choose its size.
      headerSensitivityDetector(Http2HeadersEncoder.ALWAYS_SENSITIVE);
      decoderEnforceMaxRstFramesPerWindow(RESETS, RESET_SECONDS);
      encoderEnforceMaxRstFramesPerWindow(RESETS, RESET_SECONDS);
      gracefulShutdownTimeoutMillis(0);
      decoupleCloseAndGoAway(true);
    }
  }

  /// @param handlers creates the handler of each stream
  void serve(ChannelPipeline pipeline, Function<Http2StreamChannel, ChannelHandler> handlers) {
    Channel channel = pipeline.channel();
    var initializer =
        new ChannelInitializer<Http2StreamChannel>() {
          @Override
          protected void initChannel(Http2StreamChannel stream) {
            streams.add(stream);
            stream.pipeline().addLast(handlers.apply(stream));
            // Later, because the codec may be closing the stream right now.
            stream.closeFuture().addListener(_ -> channel.eventLoop().execute(() -> free(stream)));
          }
        };
    // A client that sends nothing any more cannot open its windows either.
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
    pipeline.addLast(
        new IdleStateHandler(SILENT_SECONDS, 0, 0),
        codec,
        new Http2MultiplexHandler(initializer),
        this);
    channel.flush();
  }

  /// Frees the unsent events of a stream, which the codec keeps until the client has read the
  /// reset.
  private void free(Http2StreamChannel closed) {
    streams.remove(closed);
    Http2Stream stream = codec.connection().stream(closed.stream().id());
    if (stream != null) {
      stream.close();
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    long millis = TICK.toMillis();
    ticks =
        context
            .executor()
            .scheduleWithFixedDelay(() -> tick(context), millis, millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (ticks != null) {
      ticks.cancel(false);
    }
  }

  /// A server without a leader still sends snapshots, as it answers stale reads, and keeps a new
  /// connection for a while: no other server may have a leader either.
  private void tick(ChannelHandlerContext context) {
    age = age.plus(TICK);
    if (!server.isServing()) {
      dismiss(context, "this server is stopping");
    } else if ((age.compareTo(Envelope.MIN_STALE_WAIT) >= 0 && server.isCutOff())
        || (age.compareTo(maxLeaderless) > 0
            && server.lastContact().compareTo(maxLeaderless) > 0)) {
      dismiss(context, ErrorTexts.NO_LEADER);
    } else if (!greeted && age.compareTo(PREFACE_TIMEOUT) >= 0) {
      var _ = context.close();
    }
  }

  private void dismiss(ChannelHandlerContext context, String reason) {
    var status = new GrpcStatus(GrpcStatus.UNAVAILABLE, reason);
    List.copyOf(streams).forEach(stream -> stream.pipeline().fireUserEventTriggered(status));
    var _ = context.writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR));
    var _ = context.close();
  }

  /// Discards the frames that belong to no stream; the codec has handled them.
  @Override
  public void channelRead(ChannelHandlerContext context, Object frame) {
    greeted = true;
    ReferenceCountUtil.release(frame);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (context.channel().bytesBeforeWritable() > MAX_UNSENT_BYTES) {
      var _ = context.close();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent idle) {
      var _ =
          idle.isFirst() ? context.writeAndFlush(new DefaultHttp2PingFrame(0)) : context.close();
    }
    ReferenceCountUtil.release(event);
  }

  /// The codec itself answers a violation of the protocol.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    log(context.channel(), cause);
    if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) {
      var _ = context.close();
    }
  }

  /// Failures that a client can cause are logged only for debugging.
  static void log(Channel channel, Throwable cause) {
    boolean external =
        cause instanceof IOException
            || cause.getCause() instanceof IOException
            || Http2CodecUtil.getEmbeddedHttp2Exception(cause) != null;
    LOG.atLevel(external ? Level.DEBUG : Level.ERROR)
        .addKeyValue("address", channel.remoteAddress())
        .setCause(cause)
        .log("gRPC connection of a Consul agent failed");
  }
}

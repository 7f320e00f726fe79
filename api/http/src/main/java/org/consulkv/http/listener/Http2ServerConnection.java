package org.consulkv.http.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelOption;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.util.ReferenceCountUtil;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The HTTP/2 connection of one client. Each of its streams is a channel with an
/// [Http2RequestStream].
///
/// Threading: the channel's event loop.
final class Http2ServerConnection extends ChannelInboundHandlerAdapter {
  /// Only the windows of streams limit input, so that a paused body does not stall the others.
  private static final int CONNECTION_WINDOW_BYTES = 1 << 30;

  /// Consecutive DATA frames without content; with more, the connection is closed.
  private static final int EMPTY_FRAMES = 100;

  private static final WriteBufferWaterMark STREAM_BUFFER =
      new WriteBufferWaterMark(HttpLimits.UNSENT_STREAM_BYTES / 2, HttpLimits.UNSENT_STREAM_BYTES);

  private final HttpListener listener;
  private final Channel channel;
  private final Http2Input input;
  private final Http2FrameCodec codec;
  private final UnsentOutput unsent;
  private final ChannelTimeout idleTimeout;
  private final Set<Http2RequestStream> streams = new HashSet<>();
  private boolean sentGoAway;

  private Http2ServerConnection(HttpListener listener, Channel channel, int maxHeaderBytes) {
    this.listener = listener;
    this.channel = channel;
    input = new Http2Input(listener, channel);
    codec = new CodecBuilder(maxHeaderBytes).build();
    unsent = new UnsentOutput(channel);
    idleTimeout =
        new ChannelTimeout(
            channel,
            listener.timeouts().idle(),
            () -> channel.pipeline().fireUserEventTriggered(HttpListener.Event.STOP));
    idleTimeout.start();
  }

  /// Appends the handlers of HTTP/2 to the channel's pipeline.
  static void serve(
      HttpListener listener,
      RequestHandlers application,
      Channel channel,
      StreamAdmission admission,
      int maxHeaderBytes) {
    var connection = new Http2ServerConnection(listener, channel, maxHeaderBytes);
    var initializer =
        new ChannelInitializer<Http2StreamChannel>() {
          @Override
          protected void initChannel(Http2StreamChannel child) {
            child.config().setOption(Http2StreamChannelOption.AUTO_STREAM_FLOW_CONTROL, false);
            child.config().setWriteBufferWaterMark(STREAM_BUFFER);
            var stream = new Http2RequestStream(connection, child, application, admission);
            connection.streams.add(stream);
            connection.idleTimeout.cancel();
            child.pipeline().addLast(stream);
          }
        };
    // A client that sends nothing any more cannot open its windows either.
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
    channel
        .pipeline()
        .addLast(
            connection.input,
            connection.codec,
            new DeferredFlush(),
            new Http2MultiplexHandler(initializer),
            connection);
    var _ = channel.writeAndFlush(new DefaultHttp2WindowUpdateFrame(CONNECTION_WINDOW_BYTES));
  }

  private static final class CodecBuilder extends Http2FrameCodecBuilder {
    CodecBuilder(int maxHeaderBytes) {
      // Priorities are ignored: their tree would be work that the client controls.
      var state = new DefaultHttp2Connection(true);
      var distributor = new UniformStreamByteDistributor(state);
      distributor.minAllocationChunk(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
      state.remote().flowController(new DefaultHttp2RemoteFlowController(state, distributor));
      connection(state);
      initialSettings(
          new Http2Settings()
              .maxConcurrentStreams(HttpLimits.STREAMS_PER_CONNECTION)
              .maxHeaderListSize(maxHeaderBytes));
      frameLogger(new ContentLengthLimit.Http2());
      // Responses use no header table, because the client would choose its size.
      headerSensitivityDetector(Http2HeadersEncoder.ALWAYS_SENSITIVE);
      encoderIgnoreMaxHeaderListSize(true);
      int seconds = (int) HttpLimits.RESET_PERIOD.toSeconds();
      decoderEnforceMaxRstFramesPerWindow(HttpLimits.RESETS, seconds);
      encoderEnforceMaxRstFramesPerWindow(HttpLimits.RESETS, seconds);
      decoderEnforceMaxConsecutiveEmptyDataFrames(EMPTY_FRAMES);
      gracefulShutdownTimeoutMillis(0);
      // Otherwise `close` needs a timer, which an event loop that stops would cancel.
      decoupleCloseAndGoAway(true);
    }
  }

  /// Sends what all streams write in one task of the event loop with one system call. Netty's
  /// `FlushConsolidationHandler` cannot be used: it flushes when the socket's buffer becomes full,
  /// and the codec then writes DATA frames into the middle of the frame that filled it.
  private static final class DeferredFlush extends ChannelOutboundHandlerAdapter {
    private boolean due;

    @Override
    public void flush(ChannelHandlerContext context) {
      if (!due) {
        due = true;
        context
            .executor()
            .execute(() -> {
              due = false;
              context.flush();
            });
      }
    }
  }

  Http2Input input() {
    return input;
  }

  HttpListener listener() {
    return listener;
  }

  /// Lets the client send more of a long body without waiting for this agent.
  void widenWindow(int streamId) {
    Http2Stream stream = codec.connection().stream(streamId);
    if (stream != null) {
      try {
        int bytes = HttpLimits.STREAMED_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE;
        codec.connection().local().flowController().incrementWindowSize(stream, bytes);
      } catch (Http2Exception e) {
        channel.pipeline().fireExceptionCaught(e);
      }
    }
  }

  /// Called when the channel of a stream was closed. Frees the stream's unsent bytes, which the
  /// codec would keep until the client has read the reset.
  void remove(Http2RequestStream closed, int streamId) {
    streams.remove(closed);
    if (streams.isEmpty()) {
      idleTimeout.start();
    }
    Http2Stream stream = codec.connection().stream(streamId);
    if (stream != null && channel.isActive()) {
      ChannelHandlerContext context = channel.pipeline().context(codec);
      long code = Http2Error.CANCEL.code();
      var _ = codec.resetStream(context, streamId, code, context.newPromise());
      stream.close();
      channel.flush();
    }
    closeIfDrained();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == HttpListener.Event.STOP) {
      context
          .writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR))
          .addListener(_ -> {
            sentGoAway = true;
            closeIfDrained();
          });
      List.copyOf(streams).forEach(Http2RequestStream::stop);
    }
    ReferenceCountUtil.release(event);
  }

  private void closeIfDrained() {
    if (sentGoAway && streams.isEmpty() && channel.isActive()) {
      listener.closeGracefully(channel, false);
    }
  }

  /// Discards the frames that belong to no stream; the codec has handled them.
  @Override
  public void channelRead(ChannelHandlerContext context, Object frame) {
    ReferenceCountUtil.release(frame);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    unsent.update();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    idleTimeout.cancel();
    listener.remove(channel);
    unsent.update();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    onFailure(channel, cause);
  }

  static void onFailure(Channel failed, Throwable cause) {
    Http2Exception violation = Http2CodecUtil.getEmbeddedHttp2Exception(cause);
    if (violation == null) {
      ChannelFailures.handle(failed, cause);
    } else {
      ChannelFailures.logViolation(failed, violation.error());
    }
  }
}

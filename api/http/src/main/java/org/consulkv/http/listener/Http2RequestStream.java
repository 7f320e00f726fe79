package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.PromiseNotifier;
import java.util.concurrent.TimeUnit;
import org.consulkv.limits.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;

/// One stream of an HTTP/2 connection, with its request. For the exchange it is like a connection
/// of its own: its window pauses the request's body, bytes that are written to its channel become
/// DATA frames, and closing the channel resets the stream.
///
/// Threading: the connection's event loop.
final class Http2RequestStream extends ChannelDuplexHandler implements ExchangeChannel {
  private final Http2ServerConnection connection;
  private final Http2StreamChannel channel;
  private final RequestHandlers application;
  private final StreamAdmission admission;
  private final UnsentOutput unsent;
  private final ChannelTimeout readTimeout;
  private final ChannelTimeout writeTimeout;
  private @Nullable ClientExchange exchange;

  private StreamAdmission.@Nullable Ticket ticket;
  private @Nullable ChannelFuture lastWrite;

  /// Bytes of the body that arrived, and for which the client has no new window yet.
  private int windowDue;

  private long bodyBytes;
  private boolean windowIsWide;
  private boolean requestEnded;
  private boolean responseBegan;
  private boolean responseEnded;

  Http2RequestStream(
      Http2ServerConnection connection,
      Http2StreamChannel channel,
      RequestHandlers application,
      StreamAdmission admission) {
    this.connection = connection;
    this.channel = channel;
    this.application = application;
    this.admission = admission;
    unsent = new UnsentOutput(channel);
    readTimeout = new ChannelTimeout(channel, connection.listener().timeouts().read());
    writeTimeout = new ChannelTimeout(channel, connection.listener().timeouts().write());
  }

  @Override
  public Channel channel() {
    return channel;
  }

  @Override
  public Channel socket() {
    return channel.parent();
  }

  @Override
  public HttpListener listener() {
    return connection.listener();
  }

  @Override
  public boolean usesChunks() {
    return false;
  }

  @Override
  public MemoryBudget.Transfer beginTransfer() {
    return connection.listener().beginTransfer(channel);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object frame) {
    try {
      ClientExchange current = exchange;
      if (frame instanceof Http2HeadersFrame block) {
        requestEnded = block.isEndStream();
        // The codec accepts a second block only as trailers, which are ignored.
        proceed(current == null ? open(block.headers()) : current);
      } else if (frame instanceof Http2DataFrame data && current != null) {
        requestEnded = data.isEndStream();
        windowDue += data.initialFlowControlledBytes();
        bodyBytes += data.content().readableBytes();
        if (!responseEnded) {
          current.receive(data.content());
        }
        proceed(current);
      }
    } finally {
      ReferenceCountUtil.release(frame);
    }
  }

  private ClientExchange open(Http2Headers block) {
    readTimeout.start();
    writeTimeout.start();
    int headBytes = Http2Messages.size(block);
    connection.input().headDecoded(headBytes);
    MemoryBudget.Transfer memory = null;
    if (headBytes > MemoryBudget.SMALL_BYTES) {
      memory = beginTransfer();
      memory.progress(headBytes, headBytes);
    }
    HttpRequest request = Http2Messages.request(block, !requestEnded);
    ClientExchange opened = RequestDispatcher.open(this, application, request, headBytes, memory);
    exchange = opened;
    ticket = admission.admit(opened, request.uri(), !requestEnded, () -> resume(opened));
    refuseUnlessAdmitted(opened);
    if (opened.needsNoBody()) {
      opened.markReceived();
    } else if (opened.expectsContinue() && !requestEnded) {
      var proceed = new DefaultHttp2Headers().status(HttpResponseStatus.CONTINUE.codeAsText());
      var _ = channel.writeAndFlush(new DefaultHttp2HeadersFrame(proceed));
    }
    return opened;
  }

  private void refuseUnlessAdmitted(ClientExchange current) {
    if (ticket != null && ticket.isRefused()) {
      current.handler(ProtocolError.TOO_MANY_STREAMS);
      current.markReceived();
      // Nothing counts this stream, so it must not wait for a client that does not take the error.
      var _ =
          channel
              .eventLoop()
              .schedule(() -> reset(Http2Error.REFUSED_STREAM), 0, TimeUnit.NANOSECONDS);
    }
  }

  private void resume(ClientExchange current) {
    refuseUnlessAdmitted(current);
    proceed(current);
  }

  /// Calls the handler as soon as the stream is admitted and enough of the body has arrived.
  private void proceed(ClientExchange current) {
    if (requestEnded) {
      readTimeout.cancel();
      current.endBody();
    } else if (current.exceedsDiscardLimit()) {
      current.markReceived();
    }
    boolean waits = ticket != null && ticket.waits();
    if (!current.started() && !waits && current.ready() && channel.isActive()) {
      current.start();
    }
    updateReading();
  }

  @Override
  public void updateReading() {
    if (windowDue == 0 || requestEnded || exchange == null || !awaitsResponse(exchange)) {
      return;
    }
    if (exchange.hasRoomForBody()) {
      if (!windowIsWide && bodyBytes > HttpLimits.SMALL_REQUEST_BYTES) {
        windowIsWide = true;
        connection.widenWindow(channel.stream().id());
      }
      var update = new DefaultHttp2WindowUpdateFrame(windowDue);
      windowDue = 0;
      var _ = channel.writeAndFlush(update);
    }
  }

  @Override
  public boolean awaitsResponse(ClientExchange current) {
    return !responseEnded && channel.isActive();
  }

  @Override
  public void respond(ClientExchange current, Response reply) {
    HeaderLines head = connection.listener().encoder().wholeHead(current, reply, true);
    Http2Headers block = Http2Messages.response(reply.status(), head);
    responseBegan = true;
    if (ResponseEncoder.sendsBody(current, reply)) {
      var _ = channel.write(new DefaultHttp2HeadersFrame(block));
      end(current, new DefaultHttp2DataFrame(body(reply), true));
    } else {
      end(current, new DefaultHttp2HeadersFrame(block, true));
    }
  }

  /// Bodies are not copied for each stream, however many receive them.
  private ByteBuf body(Response reply) {
    ByteBuf owned = reply.owned();
    if (owned != null) {
      return owned.retain();
    }
    byte[] shared = reply.takeBody();
    return shared.length > HttpLimits.UNSENT_STREAM_BYTES
        ? LastSentBody.buffer(shared, channel)
        : Unpooled.wrappedBuffer(shared);
  }

  @Override
  public void beginStream(ClientExchange current, Response reply) {
    HeaderLines head = connection.listener().encoder().streamHead(current, reply, true);
    Http2Headers block = Http2Messages.response(reply.status(), head);
    responseBegan = true;
    var _ = channel.writeAndFlush(new DefaultHttp2HeadersFrame(block));
  }

  @Override
  public void streamEnded(ClientExchange current) {
    if (awaitsResponse(current)) {
      end(current, new DefaultHttp2DataFrame(true));
    }
  }

  /// Then asks the client to stop sending a body that is not needed (RFC 9113, section 8.1).
  private void end(ClientExchange current, Http2StreamFrame last) {
    responseEnded = true;
    current.finish();
    channel
        .writeAndFlush(last)
        .addListener(written -> {
          if (!written.isSuccess()) {
            ChannelWrites.close(channel);
          } else if (!requestEnded) {
            reset(Http2Error.NO_ERROR);
          }
        });
  }

  private void reset(Http2Error code) {
    if (channel.isActive()) {
      var _ = channel.writeAndFlush(new DefaultHttp2ResetFrame(code));
      ChannelWrites.close(channel);
    }
  }

  /// Frames the bytes of a streamed body. An empty write only waits for the previous one, because
  /// clients close connections with many empty frames.
  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (!(message instanceof ByteBuf bytes)) {
      var _ = context.write(message, promise);
    } else if (bytes.isReadable()) {
      lastWrite = context.write(new DefaultHttp2DataFrame(bytes), promise.unvoid());
      unsent.afterWrite();
    } else {
      bytes.release();
      ChannelFuture previous = lastWrite == null ? context.newSucceededFuture() : lastWrite;
      previous.addListener(new PromiseNotifier<>(false, promise.unvoid()));
    }
  }

  /// The listener stops: answers a blocking query.
  void stop() {
    if (exchange != null) {
      exchange.stopWaiting();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    unsent.update();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    ReferenceCountUtil.release(event); // a reset also closes the channel
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    readTimeout.cancel();
    writeTimeout.cancel();
    connection.remove(this, channel.stream().id());
    unsent.update();
    ClientExchange current = exchange;
    StreamAdmission.Ticket counted = ticket;
    if (current == null || counted == null) {
      return;
    }
    if (current.started() && !responseBegan && !current.waitsForChange()) {
      // Its work continues. Without the delay, a client could start any amount by resetting
      // streams.
      long nanos = HttpLimits.ABANDONED_STREAM.toNanos();
      // A listener, because an event loop that stops cancels its tasks.
      channel
          .eventLoop()
          .schedule(() -> {}, nanos, TimeUnit.NANOSECONDS)
          .addListener(_ -> counted.end());
    } else {
      counted.end();
    }
    if (current.streamedBody() != null) {
      current.streamedBody().markIncomplete();
    }
    current.abandon();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    Http2ServerConnection.onFailure(channel, cause);
  }
}

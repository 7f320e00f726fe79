package org.consulkv.http.listener;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.RequestTrace.Phase;
import org.jspecify.annotations.Nullable;

/// The HTTP/1 connection of one client. Requests are answered in the order in which they arrive.
///
/// One request is handled at a time, so a pipelined read sees the write before it.
///
/// Threading: the channel's event loop.
final class HttpConnection extends ChannelInboundHandlerAdapter implements ExchangeChannel {
  private final HttpListener listener;
  private final RequestHandlers application;
  private final Channel channel;
  private final ChannelControl control;
  private final TimeSlice slice;
  private final UnsentOutput unsent;
  private final RequestDecoder decoder;
  private final ChannelTimeout readTimeout;
  private final ChannelTimeout writeTimeout;
  private final ChannelTimeout idleTimeout;

  /// The request that is being answered, or is next.
  private @Nullable ClientExchange current;

  /// The request whose body is arriving.
  private @Nullable ClientExchange reading;

  private final RequestQueue queue = new RequestQueue();
  private boolean handlingRequests;
  private boolean isNew = true;

  /// Whether the connection is closing: further requests are ignored.
  private boolean ending;

  /// Volatile for [#hasClientLeft], which admission control asks on any thread.
  private volatile boolean inputEnded;

  HttpConnection(
      HttpListener listener,
      RequestHandlers application,
      Channel channel,
      HttpDecoderConfig decoding) {
    this.listener = listener;
    this.application = application;
    this.channel = channel;
    control = new ChannelControl(channel);
    slice = new TimeSlice(channel, this::resume);
    unsent = new UnsentOutput(channel);
    decoder = new RequestDecoder(decoding, this, listener.headerTimeout());
    readTimeout = new ChannelTimeout(channel, listener.timeouts().read());
    writeTimeout = new ChannelTimeout(channel, listener.timeouts().write());
    idleTimeout = new ChannelTimeout(channel, listener.timeouts().idle());
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    idleTimeout.start();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    readTimeout.cancel();
    writeTimeout.cancel();
    idleTimeout.cancel();
  }

  @Override
  public Channel channel() {
    return channel;
  }

  @Override
  public Channel socket() {
    return channel;
  }

  @Override
  public HttpListener listener() {
    return listener;
  }

  @Override
  public boolean usesChunks() {
    return true;
  }

  /// The first bytes are the preface of HTTP/2: replaces this handler and its decoder.
  void switchToHttp2() {
    channel.pipeline().remove(this);
    listener.serveHttp2(channel);
    channel.pipeline().remove(decoder); // passes on the bytes that it holds
  }

  /// The decoder, which precedes this handler in the channel's pipeline.
  RequestDecoder decoder() {
    return decoder;
  }

  @Override
  public MemoryBudget.Transfer beginTransfer() {
    return listener.beginTransfer(channel);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    control.beginHandling();
    try {
      if (ending) {
        return;
      }
      if (message instanceof HttpRequest request) {
        open(request);
      }
      if (message instanceof HttpContent content) {
        receive(content);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (!slice.isYielding()) {
      slice.begin();
    }
    control.endHandling();
  }

  private void open(HttpRequest request) {
    ClientExchange exchange =
        RequestDispatcher.open(
            this, application, request, decoder.takeHeadBytes(), decoder.takeHead());
    reading = exchange;
    if (current == null) {
      current = exchange;
      beginTurn(exchange);
    } else {
      exchange.trace().enter(Phase.WAIT); // the client has pipelined it, maybe behind a long wait
      queue.add(exchange);
      updateReading();
    }
  }

  /// Called when a request becomes the current one.
  private void beginTurn(ClientExchange exchange) {
    idleTimeout.cancel();
    writeTimeout.start();
    if (exchange == reading) {
      readTimeout.start();
    }
    if (exchange.handler() instanceof ProtocolError) {
      exchange.markReceived();
    } else if (exchange.refusesBody()) {
      // Answer without reading the body, then close the connection.
      exchange.markReceived();
      ending = true;
    } else if (exchange.expectsContinue() && !exchange.received()) {
      ResponseEncoder.writeContinue(channel);
      control.flush();
    }
    handleRequests();
  }

  private void receive(HttpContent content) {
    ClientExchange exchange = reading;
    if (exchange == null) {
      return;
    }
    if (content.decoderResult().isFailure()) {
      onMalformedBody(exchange);
      return;
    }
    exchange.receive(content.content());
    if (content instanceof LastHttpContent) {
      reading = null;
      readTimeout.cancel();
      exchange.endBody();
      handleRequests();
    } else if (exchange == current && exchange.exceedsDiscardLimit()) {
      exchange.markReceived();
      ending = true;
      handleRequests();
    }
    updateReading();
  }

  /// The body is malformed, so nothing after it can be decoded. Refuses the request if its handler
  /// was not called yet.
  private void onMalformedBody(ClientExchange exchange) {
    BodyStream stream = exchange.streamedBody();
    if (stream != null) {
      stream.markIncomplete();
      ending = true;
      return;
    }
    exchange.handler(ProtocolError.BAD_REQUEST);
    exchange.markReceived();
    reading = null;
    handleRequests();
  }

  /// Calls the handlers of the requests that are ready, in order, while the client reads the
  /// responses.
  private void handleRequests() {
    if (handlingRequests) {
      return;
    }
    handlingRequests = true;
    try {
      while (current != null && !current.started() && current.ready() && channel.isWritable()) {
        if (!slice.hasRoom()) {
          slice.yieldToOthers();
          break;
        }
        slice.count();
        current.start();
      }
    } finally {
      handlingRequests = false;
    }
    updateReading();
  }

  /// Continues after other connections of this event loop have proceeded.
  void resume() {
    slice.begin();
    if (!channel.isActive()) {
      return;
    }
    control.beginHandling();
    handleRequests();
    slice.endYield();
    ChannelHandlerContext decoding = channel.pipeline().context(decoder);
    if (!slice.hasRoom()) {
      slice.yieldToOthers();
    } else if (decoder.isBehind()) {
      decoder.resume(decoding);
    }
    updateReading();
    control.endHandling();
    decoder.reportEnd(decoding);
  }

  /// Whether further requests may be decoded now.
  boolean takesRequests() {
    return !decoder.waitsForTurn() && (ending || (!slice.isYielding() && queue.hasRoom()));
  }

  ChannelControl control() {
    return control;
  }

  /// Whether an earlier request is still being answered.
  boolean isBusy() {
    return current != null || !channel.isWritable();
  }

  boolean readsBody() {
    return reading != null;
  }

  /// Pauses reading from the socket while too many requests or bytes are waiting, and resumes it
  /// afterwards.
  @Override
  public void updateReading() {
    boolean behind = decoder.isBehind();
    if (behind && takesRequests()) {
      slice.yieldToOthers();
    }
    boolean room = !behind && takesRequests() && (reading == null || reading.hasRoomForBody());
    control.setReading(room);
  }

  @Override
  public boolean awaitsResponse(ClientExchange exchange) {
    return exchange == current && channel.isActive();
  }

  @Override
  public boolean isNew() {
    return isNew;
  }

  @Override
  public boolean hasClientLeft() {
    return inputEnded || !channel.isActive();
  }

  /// Sends a response and continues with the next request.
  @Override
  public void respond(ClientExchange exchange, Response reply) {
    boolean last = endsWith(exchange) || reply.closes() || isOneTooMany(exchange, reply);
    listener.encoder().write(channel, exchange, reply, !last);
    finish(exchange, last);
  }

  /// Whether even a refusal was slow, because the loop has more connections than it can serve in
  /// time. With fewer, it can, and the kernel turns the other clients away at no cost.
  private boolean isOneTooMany(ClientExchange exchange, Response reply) {
    return listener.isCongested()
        && (reply.status() == 503 || reply.status() == 429)
        && queue.isEmpty()
        && exchange.sinceArrival().compareTo(HttpLimits.SLOW_REFUSAL) >= 0;
  }

  private boolean endsWith(ClientExchange exchange) {
    return ending
        || !exchange.keepAlive()
        || listener.stopping()
        || (inputEnded && queue.isEmpty())
        || !exchange.received();
  }

  @Override
  public void beginStream(ClientExchange exchange, Response reply) {
    boolean last = endsWith(exchange) || exchange.isHttp10();
    listener.encoder().writeStreamHead(channel, exchange, reply, !last);
    channel.flush();
  }

  @Override
  public void streamEnded(ClientExchange exchange) {
    if (exchange == current) {
      finish(exchange, endsWith(exchange) || exchange.isHttp10());
    }
  }

  private void finish(ClientExchange exchange, boolean last) {
    exchange.finish();
    current = null;
    isNew = false;
    if (last) {
      closeGracefully();
      return;
    }
    if (writeTimeout.isEnabled() || idleTimeout.isEnabled()) {
      channel.write(Unpooled.EMPTY_BUFFER).addListener(_ -> responseSent());
    }
    control.flush();
    if (!queue.isEmpty()) {
      current = queue.remove();
      beginTurn(current);
    }
  }

  private void responseSent() {
    if (current == null) {
      writeTimeout.cancel();
      idleTimeout.start();
    }
  }

  /// Closes the connection after the client has received the last response. Closing a socket with
  /// unread input would reset the connection, and the client would lose the response.
  private void closeGracefully() {
    ending = true;
    queue.clear();
    control.setReading(true);
    listener.closeGracefully(channel, inputEnded || reading == null);
  }

  /// The listener stops: answers a blocking query, or closes an idle connection.
  private void stop() {
    if (current == null) {
      ChannelWrites.close(channel);
    } else {
      current.stopWaiting();
    }
  }

  /// Whether the current request is a blocking query that waits for a change.
  boolean waitsForChange() {
    return current != null && current.waitsForChange();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    unsent.update();
    if (channel.isWritable()) {
      handleRequests();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == HttpListener.Event.STOP) {
      stop();
    } else if (event instanceof ChannelInputShutdownEvent) {
      inputEnded = true;
      ClientExchange exchange = current;
      if (exchange != null) {
        exchange.clientLeft();
      }
      if (reading != null && reading.streamedBody() != null) {
        reading.streamedBody().markIncomplete(); // its handler responds with an error
        ending = true;
      } else if (exchange == null && !ending) {
        closeGracefully(); // its last responses may not have been sent yet
      } else if (exchange == null || ending || exchange.waitsForChange() || !exchange.ready()) {
        ChannelWrites.closeAfterClient(channel);
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    listener.remove(channel);
    unsent.update();
    ClientExchange exchange = current;
    current = null;
    queue.clear();
    if (reading != null && reading.streamedBody() != null) {
      reading.streamedBody().markIncomplete();
    }
    if (exchange != null) {
      exchange.abandon();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    ChannelFailures.handle(channel, cause);
  }
}

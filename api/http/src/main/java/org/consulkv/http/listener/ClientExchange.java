package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.rpc.SocketTransport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A request that a client sent to this agent, and its response, in any version of HTTP.
///
/// Threading: the connection's event loop, except [#send], [#stream] and the reader of
/// [#bodyStream].
final class ClientExchange implements Exchange {
  private static final Logger LOG = LoggerFactory.getLogger(ClientExchange.class);

  private static final AttributeKey<CallerId> ADDRESS = AttributeKey.valueOf("consul.address");

  private static final AsciiString TRACEPARENT = AsciiString.cached(Traceparent.NAME);

  /// The copies of a head that a waiting request keeps: the decoder's buffer, the text, and its
  /// parts before and after decoding.
  private static final long HEAD_COPIES = 6;

  private final ExchangeChannel connection;
  private final RequestHandlers application;
  private final RequestTrace trace;
  private final String method;
  private final String target;
  private int status = CANCELLED;
  private final boolean keepAlive;
  private final boolean gzip;
  private final boolean head;
  private final boolean http10;
  private final boolean expectsContinue;
  private RequestHandler handler;
  private final int headBytes;
  private MemoryBudget.@Nullable Transfer memory;
  private @Nullable BodyBuffer body;

  /// The length of a write's body after that was freed. A late step then refuses the request, and
  /// does not take it for one with an empty body.
  private long releasedLength;

  private @Nullable BodyStream stream;
  private @Nullable PendingResponse waiting;
  private @Nullable Runnable onClientLeft;

  /// Whether the handler accepts a large body; null while the body is small.
  private @Nullable CompletableFuture<Void> admission;

  private boolean received;
  private boolean started;

  /// Ends the counting of a long head while the request waits; null if it is not counted.
  private @Nullable Runnable releaseHead;

  /// @param headBytes length of the request line and headers
  /// @param memory counts the request's memory if its head is long
  ClientExchange(
      ExchangeChannel connection,
      RequestHandlers application,
      HttpRequest request,
      RequestHandler handler,
      int headBytes,
      MemoryBudget.@Nullable Transfer memory) {
    this.connection = connection;
    this.headBytes = headBytes;
    this.memory = memory;
    this.handler = handler;
    this.application = application;
    method = request.method().name();
    target = request.uri();
    HttpHeaders headers = request.headers();
    trace =
        Traceparent.start(headers.contains(TRACEPARENT) ? headers.getAll(TRACEPARENT) : List.of());
    // A connection keeps the buffer of its longest line, which nothing would count any more.
    keepAlive = HttpUtil.isKeepAlive(request) && headBytes <= HttpLimits.SMALL_REQUEST_BYTES;
    gzip = Gzip.accepted(headers.get(HttpHeaderNames.ACCEPT_ENCODING));
    head = request.method().equals(HttpMethod.HEAD);
    http10 = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
    expectsContinue = HttpUtil.is100ContinueExpected(request);
  }

  @Override
  public RequestTrace trace() {
    return trace;
  }

  @Override
  public @Nullable InetAddress balancer() {
    return ClientAddress.balancerOf(connection.channel());
  }

  @Override
  public SocketAddress accepted() {
    return connection.channel().localAddress();
  }

  @Override
  public SocketAddress client() {
    return ClientAddress.of(connection.channel());
  }

  /// Formats the address once for each connection.
  @Override
  public CallerId address() {
    Attribute<CallerId> known = connection.channel().attr(ADDRESS);
    if (known.get() == null) {
      known.set(Exchange.super.address());
    }
    return known.get();
  }

  @Override
  public boolean hasClientLeft() {
    return connection.hasClientLeft() || SocketTransport.hasPeerClosed(connection.socket());
  }

  @Override
  public void onClientLeft(Runnable action) {
    onClientLeft = action;
    if (connection.hasClientLeft()) {
      clientLeft();
    }
  }

  /// The client has closed the connection or its half of it, or has reset the stream.
  void clientLeft() {
    Runnable action = onClientLeft;
    onClientLeft = null;
    if (action != null) {
      action.run();
    }
  }

  @Override
  public boolean isFirstOfConnection() {
    return connection.isNew();
  }

  @Override
  public Duration sinceArrival() {
    return SocketTransport.sinceLastData(connection.socket());
  }

  @Override
  public boolean isShortOfConnections() {
    return connection.listener().isCrowded(connection.socket());
  }

  @Override
  public EventLoop loop() {
    return connection.channel().eventLoop();
  }

  @Override
  public ByteBufAllocator allocator() {
    return connection.channel().alloc();
  }

  @Override
  public byte[] body() {
    return body == null ? new byte[0] : body.take();
  }

  @Override
  public long bodyLength() {
    return body == null ? releasedLength : body.length();
  }

  @Override
  public boolean reserve(CallerId caller, long bytes) {
    long total = memoryBytes() + bytes;
    if (total <= MemoryBudget.SMALL_BYTES) {
      return true;
    }
    if (!connection.channel().isActive()) {
      return false; // nothing would end the reservation
    }
    if (memory == null) {
      memory = connection.beginTransfer();
    }
    return memory.reserve(caller, total);
  }

  @Override
  public BodyStream bodyStream() {
    if (stream == null) {
      throw new IllegalStateException("the handler does not stream the body");
    }
    return stream;
  }

  @Override
  public void send(Response reply) {
    trace.enter(Phase.SENDING);
    EventLoop loop = loop();
    if (loop.inEventLoop()) {
      reply.refuseIfOverloaded();
      answer(reply);
    } else {
      reply.handOver(loop, this::answer);
    }
  }

  private void answer(Response reply) {
    if (!connection.awaitsResponse(this)) {
      log();
      reply.release();
      return;
    }
    if (gzip) {
      reply.compressElsewhereIfLong();
    }
    LockReads.makeRetryable(method, target, reply);
    if (reply.isLong()) {
      sendInPieces(reply);
      return;
    }
    try {
      status = reply.status();
      connection.respond(this, reply);
    } catch (OutOfMemoryError e) {
      LOG.warn("closing HTTP connection: out of memory for a response", e);
      ChannelWrites.close(connection.channel());
    } finally {
      reply.release();
    }
  }

  private void beginStream(Response reply, ChunkedResponse answer) {
    if (connection.awaitsResponse(this)) {
      status = reply.status();
      connection.beginStream(this, reply);
    } else {
      log();
      answer.onDisconnect();
    }
  }

  @Override
  public ResponseStream stream(Response reply) {
    trace.waitUntilEnd();
    ChunkedResponse chunked = chunkedResponse();
    loop().execute(() -> beginStream(reply, chunked));
    return chunked;
  }

  @Override
  public PacedResponse streamPaced(Response reply) {
    trace.waitUntilEnd();
    ChunkedResponse chunked = chunkedResponse();
    beginStream(reply, chunked);
    return new PacedChunks(connection.channel(), chunked, chunks());
  }

  private ChunkedResponse chunkedResponse() {
    return new ChunkedResponse(
        connection.channel(), chunks(), this::streamEnded, HttpLimits.STALLED_CLIENT);
  }

  /// Sends a long response: its body is written by a virtual thread while the client reads it.
  private void sendInPieces(Response reply) {
    free(); // it no longer waits for a change
    boolean compresses = gzip && reply.isCompressible();
    ChunkedResponse answer = chunkedResponse();
    beginStream(compresses ? reply.headerLines(ResponseEncoder.GZIP) : reply, answer);
    if (head) {
      reply.release();
      streamEnded();
    } else {
      Thread.ofVirtual().name("http-answer").start(() -> answer.write(reply, compresses));
    }
  }

  @Override
  public void setPending(PendingResponse answer) {
    if (answer.waitsByDesign()) {
      trace.enter(Phase.WAIT);
    }
    if (!answer.needsBody()) {
      release();
    }
    if (connection.channel().isActive()) {
      waiting = answer;
      if (answer.isForChange() && headBytes > HttpLimits.SHORT_HEAD_BYTES && releaseHead == null) {
        countHead();
      }
    } else {
      // Later, because the caller may still be setting up what the notification has to end.
      loop().execute(() -> notifyOfClose(answer));
    }
  }

  private void countHead() {
    Account account = connection.listener().openRequests();
    CallerId caller = address();
    long bytes = HEAD_COPIES * headBytes;
    if (account.tryReserve(caller, bytes)) {
      releaseHead = () -> account.release(caller, bytes);
    } else {
      LOG.atWarn()
          .addKeyValue("address", client())
          .log("closing HTTP connection: waiting requests with large headers use too much memory");
      ChannelWrites.close(connection.channel());
    }
  }

  private void notifyOfClose(PendingResponse pending) {
    log();
    if (ChannelWrites.isClosedByAgent(connection.channel())
        || ChannelWrites.isClosedByAgent(connection.socket())) {
      pending.onClosedByAgent();
    } else {
      pending.onClientDisconnected();
    }
  }

  boolean isHead() {
    return head;
  }

  @Override
  public boolean acceptsGzip() {
    return gzip;
  }

  boolean isHttp10() {
    return http10;
  }

  boolean chunks() {
    return !http10 && connection.usesChunks();
  }

  /// Whether the client allows further requests on this connection.
  boolean keepAlive() {
    return keepAlive;
  }

  boolean expectsContinue() {
    return expectsContinue;
  }

  RequestHandler handler() {
    return handler;
  }

  void handler(RequestHandler other) {
    handler = other;
  }

  /// The memory that the request uses, as far as it has arrived.
  long memoryBytes() {
    return headBytes + (body == null ? 0L : body.memoryBytes());
  }

  void buffer(BodyBuffer buffer) {
    trace.enter(Phase.RECEIVING);
    body = buffer;
  }

  @Nullable BodyStream streamedBody() {
    return stream;
  }

  void streamedBody(BodyStream bodyStream) {
    stream = bodyStream;
  }

  /// Whether it is a blocking query or a stream that waits for a change.
  boolean waitsForChange() {
    return waiting != null && waiting.isForChange();
  }

  /// The listener stops: ends the wait for a change.
  void stopWaiting() {
    if (waiting != null && waiting.isForChange()) {
      waiting.answerNow();
    }
  }

  boolean received() {
    return received;
  }

  void markReceived() {
    received = true;
  }

  boolean started() {
    return started;
  }

  /// Whether enough of the body has arrived to call the handler.
  boolean ready() {
    return received || stream != null;
  }

  /// Adds a part of the body.
  void receive(ByteBuf content) {
    if (stream != null) {
      stream.offer(content);
    } else if (body != null && content.isReadable()) {
      int arrived = content.readableBytes();
      body.append(content);
      if (admission == null && body.length() > HttpLimits.SMALL_REQUEST_BYTES && !body.tooLong()) {
        admitLarge(body);
      }
      count(body, arrived);
    }
  }

  private void admitLarge(BodyBuffer buffer) {
    admission = handler.admitLarge();
    if (admission.isCompletedExceptionally()) {
      buffer.discard();
    } else if (!admission.isDone()) {
      var _ =
          admission.whenCompleteAsync(
              (_, refusal) -> {
                if (refusal != null) {
                  buffer.discard();
                }
                connection.updateReading();
              },
              loop());
    }
  }

  private void count(BodyBuffer buffer, int arrivedBytes) {
    long bytes = memoryBytes();
    if (memory == null && bytes > MemoryBudget.SMALL_BYTES) {
      memory = connection.beginTransfer();
    }
    if (memory != null && !memory.progress(arrivedBytes, bytes)) {
      // The handler may run before the connection is closed, and needs the length to refuse.
      buffer.discard();
    }
  }

  boolean hasRoomForBody() {
    return stream == null ? admission == null || admission.isDone() : stream.hasRoom();
  }

  /// Whether to refuse the request without reading its body: the body is too long, and the client
  /// has not sent it yet or the rest is too long to discard.
  boolean refusesBody() {
    return body != null
        && body.tooLong()
        && !received
        && (expectsContinue || body.length() > HttpLimits.DISCARDED_BODY_BYTES);
  }

  /// Whether the request is answered without waiting for its body.
  boolean needsNoBody() {
    return handler instanceof ProtocolError || refusesBody();
  }

  /// Whether the body is so long that not even discarding it is acceptable.
  boolean exceedsDiscardLimit() {
    return body != null && body.length() > body.limit() + HttpLimits.DISCARDED_BODY_BYTES;
  }

  /// The whole body has arrived.
  void endBody() {
    received = true;
    if (stream != null) {
      stream.end();
    }
  }

  @SuppressWarnings("CatchingUnchecked") // the client gets a response to every request
  void start() {
    started = true;
    trace.enter(Phase.EXECUTION);
    if (memory != null) {
      memory.complete();
    }
    try {
      handler.handle(this);
    } catch (Exception e) {
      LOG.error("HTTP request failed with an unexpected error", e);
      answer(Response.text(500, "internal error, see the log of the agent"));
    }
  }

  /// Called when the last byte of a streamed response was written.
  private void streamEnded() {
    connection.streamEnded(this);
  }

  /// Ends the exchange after its response was written.
  void finish() {
    log();
    free();
  }

  private void log() {
    application.finished(this, method, target, status);
  }

  private void free() {
    waiting = null;
    if (releaseHead != null) {
      releaseHead.run();
      releaseHead = null;
    }
    release();
  }

  /// Ends the exchange after the client has disconnected. A delayed request (waiting for the audit
  /// log or a leader) must not be executed with an empty body, so a short body stays. A long one is
  /// no longer in the memory budget: only its length stays, and the request is refused.
  void abandon() {
    clientLeft();
    BodyBuffer kept = started ? body : null;
    if (kept != null && kept.memoryBytes() > MemoryBudget.SMALL_BYTES) {
      kept.discard();
    }
    // A request that cannot be cancelled is logged when it ends, with the phase that delayed it.
    if (!started || status != CANCELLED) {
      log();
    }
    PendingResponse pending = waiting;
    free();
    body = kept;
    if (pending != null) {
      notifyOfClose(pending);
    }
  }

  /// Frees the request's memory.
  private void release() {
    releasedLength = method.equals("GET") ? 0 : bodyLength();
    body = null;
    handler = Answered.INSTANCE;
    if (memory != null) {
      memory.end();
      memory = null;
    }
  }

  /// Replaces the handler of an answered request, so that the handler can be garbage-collected.
  private enum Answered implements RequestHandler {
    INSTANCE;

    @Override
    public long bodyLimit() {
      return 0;
    }

    @Override
    public void handle(Exchange exchange) {
      throw new IllegalStateException("already answered");
    }
  }
}

package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.ChargedOutput;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The response to a request. Its body is short enough to be built in memory, or it is streamed and
/// counts in the [OutputBudget].
///
/// Threading: confined to the thread that builds it, until it is sent.
public final class Response {
  private static final Logger LOG = LoggerFactory.getLogger(Response.class);

  /// Bytes reserved in front of a body, so that head and body are sent from one buffer.
  private static final int HEAD_ROOM = 512;

  /// A body of this length needs no more memory than its request did while it waited.
  public static final int SHORT_BYTES = 4096;

  public static final HeaderName CONTENT_TYPE = HeaderName.of("Content-Type");
  private static final HeaderName INDEX = HeaderName.of("X-Consul-Index");
  private static final byte[] CACHE_MISS = "X-Cache: MISS\r\n".getBytes(ISO_8859_1);
  private static final byte[] CACHE_HIT = "X-Cache: HIT\r\nAge: ".getBytes(ISO_8859_1);

  public static final String REQUEST_ID = "X-Consul-Request-Id";
  public static final String PLAIN_TEXT = "text/plain; charset=utf-8";

  /// The pieces that are ahead of the client, the one being filled, and the writer's own buffers.
  private static final int BUFFER_BYTES = HttpLimits.AHEAD_BYTES + 2 * HttpLimits.PIECE_BYTES;

  static final String NO_ROOM =
      "too many large responses are being sent; request less data, or try again later";

  private int status;
  private final HeaderLines headers = new HeaderLines(256);
  private @Nullable SharedBody shared;
  private @Nullable ByteBuf owned;
  private @Nullable LongBody longBody;

  /// Counts a long body; null for any other.
  private OutputBudget.@Nullable Charge charge;

  private CallerId caller = CallerId.SYSTEM;
  private boolean fromRoute = true;
  private boolean configured = true;
  private boolean compressible = true;
  private boolean close;
  private boolean reportsWrite;
  private boolean isReplay;
  private boolean readOnly;

  private Response(int status) {
    this.status = status;
  }

  /// An encoded header name, with its colon.
  public static final class HeaderName {
    private final byte[] bytes;

    private HeaderName(byte[] bytes) {
      this.bytes = bytes;
    }

    public static HeaderName of(String name) {
      return new HeaderName((name + ": ").getBytes(ISO_8859_1));
    }
  }

  /// A body that is streamed.
  public interface LongBody extends Closeable {
    /// Writes the whole body.
    ///
    /// @param out blocks while the client reads slowly, and fails when it has disconnected
    void writeTo(OutputStream out) throws IOException;

    /// Closes the source of the body. Also called if the body was not written.
    @Override
    default void close() throws IOException {}
  }

  /// Writes a body in the form in which its receiver gets it: compressed, or after a head.
  public interface Framing {
    Framing NONE = LongBody::writeTo;

    /// @param out the only stream on which this may wait for the receiver
    void write(LongBody body, OutputStream out) throws IOException;
  }

  public static Response of(int status) {
    return new Response(status);
  }

  /// Adds the [ErrorHeaders] of a request that has changed nothing, unless the status is a success.
  public Response errorKind(ErrorKind kind) {
    return error(kind, ErrorHeaders.Effect.NONE);
  }

  /// Adds the [ErrorHeaders], unless the status is a success or the response has them.
  public Response error(ErrorKind kind, ErrorHeaders.Effect effect) {
    return lacksErrorHeaders() ? errorLines(ErrorHeaders.lines(kind, effect)) : this;
  }

  /// The kind of the error; empty for a success.
  public Optional<ErrorKind> errorKind() {
    completeErrorHeaders();
    return ErrorHeaders.parseKind(headerValue(ErrorHeaders.KIND_NAME));
  }

  private boolean lacksErrorHeaders() {
    return status >= 400 && headerValue(ErrorHeaders.KIND_NAME).isEmpty();
  }

  private void completeErrorHeaders() {
    if (lacksErrorHeaders()) {
      var _ = errorLines(ErrorHeaders.usualLines(status));
    }
  }

  private Response errorLines(String lines) {
    return headerLines(lines.getBytes(ISO_8859_1));
  }

  /// A response with a plain text message.
  public static Response text(int status, String message) {
    return of(status).plainText(message);
  }

  /// Sets the body and its type.
  public Response plainText(String text) {
    return header(CONTENT_TYPE, PLAIN_TEXT).body(text.getBytes(UTF_8));
  }

  public Response header(HeaderName name, String value) {
    headers.raw(name.bytes).text(value).end();
    return this;
  }

  public Response header(HeaderName name, long value) {
    headers.raw(name.bytes).number(value).end();
    return this;
  }

  /// Adds the header `X-Consul-Index`.
  ///
  /// @param value unsigned
  public Response index(long value) {
    return value < 0 ? header(INDEX, Long.toUnsignedString(value)) : header(INDEX, value);
  }

  /// The value of the header `X-Consul-Index`; empty if there is none.
  public String indexText() {
    return headerValue(INDEX);
  }

  /// Adds the headers `X-Cache` and `Age` of a hit.
  public Response cacheHit(long ageSeconds) {
    headers.raw(CACHE_HIT).number(ageSeconds).end();
    return this;
  }

  /// Adds the header `X-Cache` of a miss.
  public Response cacheMiss() {
    return headerLines(CACHE_MISS);
  }

  /// Adds encoded header lines, each with its line end.
  public Response headerLines(byte[] lines) {
    headers.raw(lines);
    return this;
  }

  /// Sets the body. The array must not change any more.
  public Response body(byte[] bytes) {
    return body(new SharedBody(bytes));
  }

  /// Sets a body that other responses may share.
  public Response body(SharedBody body) {
    shared = body;
    return this;
  }

  /// Writes the body into a buffer that the response owns. If writing fails, the buffer is
  /// released.
  ///
  /// @param expectedBytes estimated length, which avoids copying
  /// @return false if the body is too long; the response is unchanged then
  /// @throws ApiException if there is not enough memory for the body
  public boolean trySetShortBody(ByteBufAllocator allocator, long expectedBytes, LongBody writer) {
    if (expectedBytes > HttpLimits.WHOLE_ANSWER_BYTES) {
      return false;
    }
    ByteBuf buffer = null;
    try {
      buffer = allocator.directBuffer(HEAD_ROOM + (int) expectedBytes);
      var out = new ByteBufOutputStream(buffer.setIndex(HEAD_ROOM, HEAD_ROOM));
      if (!BoundedOutput.write(writer, out, HttpLimits.WHOLE_ANSWER_BYTES)) {
        return false;
      }
      owned = buffer;
      buffer = null;
      return true;
    } catch (OutOfMemoryError e) {
      throw new ApiException(
          ErrorKind.OVERLOADED,
          "no memory for this response; request less data, or try again later",
          e);
    } finally {
      if (buffer != null) {
        buffer.release();
      }
    }
  }

  /// Sets a body that a separate thread writes while the client reads it, so that neither a long
  /// body nor a slow client uses much memory. If the budget has no room for it, the response
  /// becomes a refusal with status 503, unless it [#reportsWrite].
  ///
  /// @param source the memory that the body keeps from being freed. If that is not known, use
  ///   [#encodeLongBody].
  public Response longBody(LongBody body, OutputBudget.Shared source) {
    longBody = body;
    if (!reportsWrite() && !OutputBudget.PROCESS.hasRoom(caller)) {
      return refuse();
    }
    charge = OutputBudget.PROCESS.chargeStream(caller, BUFFER_BYTES, source);
    return this;
  }

  /// As [#longBody], for a writer whose memory is not known. It runs at once, on another thread, so
  /// that a slow client keeps only its output in memory.
  ///
  /// @return fails with an [ApiException] if the budget has no room, unless it [#reportsWrite]
  public CompletableFuture<Response> encodeLongBody(LongBody writer) {
    return EncodedBody.of(writer, caller, !reportsWrite())
        .thenApply(body -> longBody(body, new OutputBudget.Shared(body, body.length())));
  }

  /// Changes the status of an error, and keeps the kind that the former one implied.
  void replaceStatus(int other) {
    completeErrorHeaders();
    status = other;
  }

  private Response refuse() {
    release();
    status = 503;
    headers.clear();
    return header(CONTENT_TYPE, PLAIN_TEXT).body(NO_ROOM.getBytes(UTF_8));
  }

  /// Turns the response into a refusal with status 503 if too much [QueuedOutput] waits, unless it
  /// is short or [#reportsWrite].
  void refuseIfOverloaded() {
    if (bodyLength() > SHORT_BYTES && !reportsWrite() && QueuedOutput.PROCESS.isFull()) {
      var _ = refuse();
    }
  }

  /// Passes the response to a later task of an event loop, and counts its body until then. It can
  /// become a refusal with status 503.
  public void handOver(Executor loop, Consumer<Response> receiver) {
    refuseIfOverloaded();
    int length = bodyLength();
    Object body = owned == null && shared != null ? shared.plain() : this;
    Runnable end =
        length > SHORT_BYTES
            ? QueuedOutput.PROCESS.add(new OutputBudget.Shared(body, length))
            : () -> {};
    try {
      loop.execute(() -> {
        end.run();
        receiver.accept(this);
      });
    } catch (RejectedExecutionException stopped) {
      end.run();
      throw stopped;
    }
  }

  /// Refuses a write whose response may be long, before it is executed.
  ///
  /// @throws ApiException if the budget has no room for a long response
  public static void requireRoom(CallerId caller) {
    if (!OutputBudget.PROCESS.hasRoom(caller)) {
      throw new ApiException(ErrorKind.OVERLOADED, NO_ROOM);
    }
  }

  /// Sets the caller whose share of the [OutputBudget] a long body uses. Call it before the body is
  /// set.
  public Response sentTo(CallerId receiver) {
    caller = receiver;
    return this;
  }

  /// Sets whether the request may have changed something. It cannot be repeated then, and its
  /// response is never refused.
  public Response reportsWrite(boolean changed) {
    reportsWrite = changed;
    return this;
  }

  /// Marks the response to an inquiry that follows from the outcome of its write.
  public Response asReplay() {
    isReplay = true;
    return this;
  }

  public boolean isReplay() {
    return isReplay;
  }

  public boolean reportsWrite() {
    return reportsWrite && !readOnly;
  }

  /// Declares that the request has changed nothing, although its method is that of a write.
  public Response readOnly() {
    readOnly = true;
    return this;
  }

  /// Omits the headers that the listener adds to responses of routes, except the configured ones.
  public Response outsideRoutes() {
    fromRoute = false;
    return this;
  }

  /// Also omits the configured headers.
  public Response bare() {
    configured = false;
    return outsideRoutes();
  }

  /// Disables compression, for a body that is already compressed.
  public Response uncompressed() {
    compressible = false;
    return this;
  }

  /// Closes the connection after this response.
  public Response close() {
    close = true;
    return this;
  }

  public int status() {
    return status;
  }

  /// The header lines, each with its line end.
  public byte[] lines() {
    completeErrorHeaders();
    return Arrays.copyOf(headers.bytes(), headers.length());
  }

  /// The value of a header that was added with this name; empty if there is none.
  public String headerValue(HeaderName name) {
    byte[] lines = headers.bytes();
    for (int start = 0; start < headers.length(); ) {
      int end = start;
      while (end < headers.length() && lines[end] != '\r') {
        end++;
      }
      int value = start + name.bytes.length;
      if (value <= end && Arrays.equals(lines, start, value, name.bytes, 0, name.bytes.length)) {
        return new String(lines, value, end - value, ISO_8859_1);
      }
      start = end + 2;
    }
    return "";
  }

  /// Whether the body is streamed.
  public boolean isLong() {
    return longBody != null;
  }

  /// Writes the whole body, flushes, and releases the response. This is the only way to wait for a
  /// receiver while a long body is in memory: the budget can end each of these waits.
  ///
  /// @throws IOException also if the budget has closed the response
  public void sendBody(OutputStream receiver, Framing framing) throws IOException {
    try {
      OutputStream out = charge == null ? receiver : new ChargedOutput(receiver, charge);
      framing.write(this::writeBodyTo, out);
      out.flush();
    } finally {
      release();
    }
  }

  private void writeBodyTo(OutputStream out) throws IOException {
    if (longBody == null) {
      out.write(takeBody());
    } else {
      longBody.writeTo(new YieldingOutput(out));
    }
  }

  /// Returns the whole body in memory, unless it exceeds the limit, and releases the response.
  public Optional<byte[]> takeBody(long limitBytes) {
    try {
      var bytes = new ByteArrayOutputStream();
      return BoundedOutput.write(this::writeBodyTo, bytes, limitBytes)
          ? Optional.of(bytes.toByteArray())
          : Optional.empty();
    } finally {
      release();
    }
  }

  /// Returns a body that is not streamed, and releases the response.
  public byte[] takeBody() {
    if (longBody != null) {
      release();
      throw new IllegalStateException("a streamed body may not fit into memory");
    }
    if (owned != null) {
      try {
        return ByteBufUtil.getBytes(owned);
      } finally {
        release();
      }
    }
    return shared == null ? new byte[0] : shared.plain();
  }

  /// The length of a body that is not streamed.
  public int bodyLength() {
    return owned != null ? owned.readableBytes() : shared != null ? shared.length() : 0;
  }

  /// Streams a body that is in memory and longer than a piece, so that it counts in the budget. As
  /// for [#longBody], the response can become a refusal.
  public void streamInPieces() {
    if (longBody == null && bodyLength() > HttpLimits.PIECE_BYTES) {
      byte[] bytes = takeBody();
      longBody(out -> out.write(bytes), new OutputBudget.Shared(bytes, bytes.length));
    }
  }

  /// Streams the body that the response owns if compressing it would occupy the event loop, and
  /// there is room.
  void compressElsewhereIfLong() {
    if (owned != null
        && owned.readableBytes() > HttpLimits.AHEAD_BYTES
        && isCompressible()
        && !OutputBudget.PROCESS.isExceeded()) {
      streamInPieces();
    }
  }

  /// Whether a streamed body is compressed if the client accepts this.
  boolean isCompressible() {
    return compressible && fromRoute;
  }

  boolean closes() {
    return close;
  }

  boolean fromRoute() {
    return fromRoute;
  }

  /// Whether `http_config.response_headers` are added.
  boolean hasConfiguredHeaders() {
    return configured;
  }

  void writeHeaders(HeaderLines head) {
    completeErrorHeaders();
    head.raw(headers.bytes(), headers.length());
  }

  @Nullable SharedBody shared() {
    return shared;
  }

  @Nullable ByteBuf owned() {
    return owned;
  }

  /// Frees the body, whether it was sent or not. Further calls have no effect.
  public void release() {
    if (owned != null) {
      owned.release();
      owned = null;
    }
    if (charge != null) {
      charge.end();
      charge = null;
    }
    if (longBody != null) {
      LongBody body = longBody;
      longBody = null;
      try {
        body.close();
      } catch (IOException e) {
        LOG.debug("failed to close the source of an HTTP response", e);
      }
    }
  }
}

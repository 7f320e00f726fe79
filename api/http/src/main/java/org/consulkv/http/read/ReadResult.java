package org.consulkv.http.read;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.consulkv.http.listener.BoundedOutput;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.SharedBody;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.server.engine.blocking.QueryEvaluator;
import org.jspecify.annotations.Nullable;

/// The result of a read and its format. The body is encoded once for all clients that get the same
/// result, unless it is so long that it is streamed to each.
///
/// Threading: thread-safe; two threads may encode the same body at the same time.
public final class ReadResult<T> implements QueryEvaluator.Measured {
  /// Longer bodies are not shared by clients but streamed to each.
  private static final long MAX_SHARED_BYTES = OutputBudget.MAX_SHARED_BYTES;

  private final T value;
  private final ResponseFormat<T> format;
  private final boolean pretty;
  private final boolean filtered;
  private final boolean belowThreshold;
  private volatile @Nullable SharedBody encoded;

  /// The format's estimate of the body, or more if that was too low; 0 until it is needed.
  private volatile long expectedBytes;

  /// Estimated memory of the value, without the rows that it refers to.
  private volatile long valueBytes;

  private volatile long stateMark = OutputBudget.Shared.NO_STATE;

  /// The memory that a streamed body keeps; null until it is needed, unless the rows are a view's.
  private volatile OutputBudget.@Nullable Shared source;

  /// @param pretty whether JSON is indented
  /// @param filtered whether anything was left out that the caller may not read
  public ReadResult(T value, ResponseFormat<T> format, boolean pretty, boolean filtered) {
    this(value, format, pretty, filtered, false);
  }

  private ReadResult(
      T value, ResponseFormat<T> format, boolean pretty, boolean filtered, boolean belowThreshold) {
    this.value = value;
    this.format = format;
    this.pretty = pretty;
    this.filtered = filtered;
    this.belowThreshold = belowThreshold;
  }

  /// The same result, from a lookup that has ignored failing checks.
  ReadResult<T> asBelowThreshold() {
    return new ReadResult<>(value, format, pretty, filtered, true);
  }

  boolean isBelowThreshold() {
    return belowThreshold;
  }

  /// Whether anything was removed that the caller may not read.
  boolean isFiltered() {
    return filtered;
  }

  public int status() {
    return format.status(value);
  }

  /// Estimated length of the body.
  long expectedBytes() {
    long expected = expectedBytes;
    if (expected == 0) {
      expected = format.expectedBytes(value);
      expectedBytes = expected;
    }
    return expected;
  }

  @Override
  public long responseBytes() {
    return format.hasBody(value) ? expectedBytes() : 0;
  }

  @Override
  public void measured(long bytes, long mark) {
    valueBytes = bytes;
    stateMark = mark;
  }

  @Override
  public void prepare() {
    if (expectedBytes() > HttpLimits.WHOLE_ANSWER_BYTES) {
      var _ = source();
    }
  }

  @Override
  public void refersTo(OutputBudget.Shared viewRows) {
    source = viewRows;
  }

  private OutputBudget.Shared source() {
    OutputBudget.Shared known = source;
    if (known == null) {
      long bytes = Math.max(valueBytes, QueryEvaluator.builtBytes(value));
      known = new OutputBudget.Shared(this, bytes, stateMark);
      source = known;
    }
    return known;
  }

  private void writeTo(OutputStream out) throws IOException {
    format.write(value, pretty, out);
  }

  /// Adds the body to the response of a read that did not block.
  Response addTo(Response reply, ByteBufAllocator allocator) {
    if (!format.hasBody(value)) {
      return reply;
    }
    reply.headerLines(format.headers(value));
    SharedBody shared = encoded;
    if (shared != null) {
      return reply.body(shared);
    }
    boolean isShort = reply.trySetShortBody(allocator, expectedBytes(), this::writeTo);
    return isShort ? reply : reply.longBody(this::writeTo, source());
  }

  /// Adds the body to the response of a blocking query. Clients with the same query share it.
  Response addSharedTo(Response reply, ByteBufAllocator allocator) {
    if (!format.hasBody(value)) {
      return reply;
    }
    reply.headerLines(format.headers(value));
    SharedBody body = shared(allocator, MAX_SHARED_BYTES);
    return body == null ? reply.longBody(this::writeTo, source()) : reply.body(body);
  }

  /// Returns the same response without the value, which may refer to more than the body shows.
  @SuppressWarnings("unchecked") // only the format sees the value
  ReadResult<T> encodedAs(SharedBody body) {
    boolean hasBody = format.hasBody(value);
    var head = new Encoded(status(), hasBody, hasBody ? format.headers(value) : new byte[0], body);
    var result = new ReadResult<Object>(body, head, pretty, filtered, belowThreshold);
    result.encoded = body;
    return (ReadResult<T>) result;
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Encoded(int code, boolean withBody, byte[] lines, SharedBody body)
      implements ResponseFormat<Object> {
    @Override
    public int status(Object value) {
      return code;
    }

    @Override
    public boolean hasBody(Object value) {
      return withBody;
    }

    @Override
    public byte[] headers(Object value) {
      return lines;
    }

    @Override
    public long expectedBytes(Object value) {
      return body.length();
    }

    @Override
    public void write(Object value, boolean pretty, OutputStream out) throws IOException {
      out.write(body.plain());
    }
  }

  /// The shared body, encoded by the first caller; null if it would exceed the limit.
  @Nullable SharedBody shared(ByteBufAllocator allocator, long limitBytes) {
    SharedBody body = encoded;
    if (body != null) {
      return body;
    }
    long expected = expectedBytes();
    if (expected > limitBytes) {
      return null;
    }
    ByteBuf buffer = allocator.heapBuffer((int) expected);
    try {
      if (!BoundedOutput.write(this::writeTo, new ByteBufOutputStream(buffer), limitBytes)) {
        expectedBytes = limitBytes + 1;
        return null;
      }
      byte[] bytes = new byte[buffer.readableBytes()];
      buffer.readBytes(bytes);
      body = new SharedBody(bytes);
      encoded = body;
      return body;
    } finally {
      buffer.release();
    }
  }
}

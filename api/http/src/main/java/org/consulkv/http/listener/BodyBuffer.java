package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/// Buffers a request's body up to a limit. A longer body is discarded and only its length is
/// counted.
///
/// Threading: the connection's event loop.
final class BodyBuffer {
  private static final byte[] NONE = new byte[0];
  private static final int INITIAL_BYTES = 16 * 1024;

  private final long limit;
  private final long declared;
  private byte[] bytes = NONE;
  private int buffered;
  private long received;
  private boolean discarding;

  /// @param declared the value of `Content-Length`, or -1
  BodyBuffer(long limit, long declared) {
    this.limit = limit;
    this.declared = declared;
  }

  void append(ByteBuf content) {
    int n = content.readableBytes();
    received += n;
    if (discarding || tooLong()) {
      discard();
      return;
    }
    if (buffered + n > bytes.length) {
      bytes = Arrays.copyOf(bytes, capacity(buffered + n));
    }
    content.readBytes(bytes, buffered, n);
    buffered += n;
  }

  /// The buffer grows with the bytes that arrived, so that a large `Content-Length` alone allocates
  /// nothing.
  private int capacity(int needed) {
    if (declared == needed) {
      return needed;
    }
    long doubled = Math.max(needed, Math.max(INITIAL_BYTES, 2L * bytes.length));
    return (int) (declared >= needed ? Math.min(declared, doubled) : Math.min(limit, doubled));
  }

  /// Frees the bytes, also those that arrive later, and keeps the length.
  void discard() {
    discarding = true;
    bytes = NONE;
    buffered = 0;
  }

  long limit() {
    return limit;
  }

  /// The memory that the buffer uses.
  int memoryBytes() {
    return bytes.length;
  }

  /// Length of the whole body, even if it was discarded.
  long length() {
    return Math.max(received, declared);
  }

  boolean tooLong() {
    return length() > limit;
  }

  /// The body. It is not copied if it arrived in one piece.
  byte[] take() {
    return buffered == bytes.length ? bytes : Arrays.copyOf(bytes, buffered);
  }
}

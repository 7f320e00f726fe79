package org.consulkv.checks.result;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/// The start of a response's body, in which patterns are searched.
///
/// Threading: guarded by its own lock.
public final class BodySample {
  public static final int LIMIT_BYTES = 256 << 10;

  /// Bodies of this size never fail because others have used up the shared memory.
  private static final int UNCHARGED_BYTES = 4 << 10;

  private final Semaphore sharedBytes;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private int chargedBytes;
  private Optional<String> shortfall = Optional.empty();

  /// @param sharedBytes limits all samples together, because targets decide how many are open
  public BodySample(Semaphore sharedBytes) {
    this.sharedBytes = sharedBytes;
  }

  /// Appends the readable bytes.
  ///
  /// @return false if the sample accepts no more
  public synchronized boolean write(ByteBuf part) {
    if (shortfall.isPresent()) {
      return false;
    }
    int length = Math.min(part.readableBytes(), LIMIT_BYTES - bytes.size());
    int charge = Math.max(0, bytes.size() + length - UNCHARGED_BYTES) - chargedBytes;
    if (!sharedBytes.tryAcquire(charge)) {
      cut("was cut off because the agent is reading too many long bodies");
      return false;
    }
    chargedBytes += charge;
    bytes.writeBytes(ByteBufUtil.getBytes(part, part.readerIndex(), length));
    if (length < part.readableBytes()) {
      cut("is longer than " + (LIMIT_BYTES >> 10) + " KiB");
    }
    return shortfall.isEmpty();
  }

  /// Records that this is not the whole body; the first reason counts.
  ///
  /// @param reason continues the words "the body"
  public synchronized void cut(String reason) {
    shortfall = shortfall.or(() -> Optional.of(reason));
  }

  /// Why this is not the whole body; empty if it is.
  public synchronized Optional<String> shortfall() {
    return shortfall;
  }

  public synchronized int length() {
    return bytes.size();
  }

  public synchronized String text() {
    return bytes.toString(StandardCharsets.UTF_8);
  }

  /// Returns the shared memory. May be called more than once.
  public synchronized void release() {
    cut("is incomplete");
    sharedBytes.release(chargedBytes);
    chargedBytes = 0;
  }
}

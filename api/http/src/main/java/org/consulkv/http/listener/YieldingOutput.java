package org.consulkv.http.listener;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Lets other threads proceed while a long body is written. Its virtual thread is not preempted,
/// and never blocks if the client reads faster than the body is encoded.
///
/// Threading: confined to the writing thread.
final class YieldingOutput extends FilterOutputStream {
  private static final long SLICE_NANOS = Duration.ofMillis(2).toNanos();

  private long uncheckedBytes;
  private long sliceStartNanos = System.nanoTime();

  YieldingOutput(OutputStream out) {
    super(out);
  }

  @Override
  public void write(int b) throws IOException {
    out.write(b);
    count(1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    out.write(bytes, offset, length);
    count(length);
  }

  /// Parks and does not yield: a carrier takes no new thread while those in its own queue yield.
  private void count(int length) {
    uncheckedBytes += length;
    if (uncheckedBytes < HttpLimits.PIECE_BYTES) {
      return;
    }
    uncheckedBytes = 0;
    if (System.nanoTime() - sliceStartNanos >= SLICE_NANOS && Thread.currentThread().isVirtual()) {
      LockSupport.parkNanos(1);
      sliceStartNanos = System.nanoTime();
    }
  }
}

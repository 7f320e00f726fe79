package org.consulkv.http.listener;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/// Lets other threads proceed while a long body is written. Its virtual thread is not preempted,
/// and never blocks if the client reads faster than the body is encoded.
///
/// Threading: confined to the writing thread.
public final class YieldingOutput extends FilterOutputStream {
  private static final long SLICE_NANOS = Duration.ofMillis(2).toNanos();

  /// Shared by the process, like the scheduler of virtual threads.
  private static final Lock PAUSING = new ReentrantLock(true);

  private static final ScopedValue<Boolean> PAUSES = ScopedValue.newInstance();

  private long uncheckedBytes;
  private long sliceStartNanos = System.nanoTime();

  YieldingOutput(OutputStream out) {
    super(out);
  }

  /// Runs a task whose bodies are written without pauses, so that it does not depend on real time.
  public static void withoutPauses(Runnable task) {
    ScopedValue.where(PAUSES, false).run(task);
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

  private void count(int length) {
    uncheckedBytes += length;
    if (uncheckedBytes < HttpLimits.PIECE_BYTES) {
      return;
    }
    uncheckedBytes = 0;
    if (System.nanoTime() - sliceStartNanos >= SLICE_NANOS
        && Thread.currentThread().isVirtual()
        && PAUSES.orElse(true)) {
      pause();
      sliceStartNanos = System.nanoTime();
    }
  }

  /// A carrier stays with one queue of the scheduler until it is empty. Threads that yield keep the
  /// carrier's own queue filled, and threads that park keep that of the timer filled. So only one
  /// writer at a time parks, and the others wait outside of these queues.
  private static void pause() {
    PAUSING.lock();
    try {
      LockSupport.parkNanos(1);
    } finally {
      PAUSING.unlock();
    }
  }
}

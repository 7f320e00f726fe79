package org.consulkv.consensus;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The thread of Ratis that writes the log. When it is idle, it checks only once a second whether
/// it should end, and closing the server waits for that. An interrupt ends it at once.
///
/// Threading: thread-safe.
final class LogWriterThread {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

  /// Null until the first write.
  private volatile @Nullable Thread writer;

  /// To be called by the thread itself.
  void register() {
    writer = Thread.currentThread();
  }

  /// Closes the server, and interrupts the writer as soon as it is idle and no longer needed.
  void close(Closeable server, BooleanSupplier logClosed) throws IOException {
    var closed = new AtomicBoolean();
    Thread.ofPlatform()
        .daemon()
        .name("raft-close")
        .start(() -> interruptWhenIdle(logClosed, closed));
    try {
      server.close();
    } finally {
      closed.set(true);
    }
  }

  private void interruptWhenIdle(BooleanSupplier logClosed, AtomicBoolean serverClosed) {
    while (!serverClosed.get()) {
      boolean due = logClosed.getAsBoolean();
      // Ratis asks the writer to end right after closing the log, and warns of an earlier
      // interrupt.
      LockSupport.parkNanos(POLL_NANOS);
      Thread thread = writer;
      if (due && thread != null && thread.getState() == Thread.State.TIMED_WAITING) {
        thread.interrupt();
        return;
      }
    }
  }
}

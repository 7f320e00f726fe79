package org.consulkv.consensus;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The thread of Ratis that writes the log. When it is idle, it checks only once a second whether
/// it should end, and closing the server waits for that. An interrupt ends it at once.
///
/// Threading: thread-safe.
final class LogWriterThread {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /// Null until the first write.
  private volatile @Nullable Thread writer;

  /// To be called by the thread itself.
  void register() {
    writer = Thread.currentThread();
  }

  /// Closes the server, and interrupts the writer when Ratis waits for it.
  ///
  /// @param stateMachineClosed after that, the first wait with a timeout is the one for the writer
  void close(Closeable server, BooleanSupplier stateMachineClosed) throws IOException {
    Thread closing = Thread.currentThread();
    var closed = new CompletableFuture<Void>();
    Thread.ofPlatform()
        .daemon()
        .name("raft-close")
        .start(() -> {
          while (!closed.isDone()) {
            Thread thread = writer;
            if (thread != null
                && stateMachineClosed.getAsBoolean()
                && waits(closing)
                && waits(thread)) {
              thread.interrupt();
              return;
            }
            LockSupport.parkNanos(POLL_NANOS);
          }
        });
    try {
      server.close();
    } finally {
      closed.complete(null);
    }
  }

  private static boolean waits(Thread thread) {
    return thread.getState() == Thread.State.TIMED_WAITING;
  }
}

package org.consulkv.consensus;

import java.io.Closeable;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.raftlog.RaftLog;

/// The thread of Ratis that writes the log. When it is idle, it checks only once a second whether
/// it should end, and closing the server waits for that. An interrupt ends it at once.
///
/// Threading: thread-safe.
final class LogWriterThread {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  /// Time for a write in progress. Interrupting a slower one leaves the files as after a crash.
  private static final Duration GRACE_PERIOD = Duration.ofMillis(15);

  private final ExecutorService executor;

  LogWriterThread(RaftLog log) {
    executor = (ExecutorService) field(field(log, "fileLogWorker"), "workerThreadExecutor");
  }

  private static Object field(Object owner, String name) {
    try {
      return MethodHandles.privateLookupIn(owner.getClass(), MethodHandles.lookup())
          .unreflectVarHandle(owner.getClass().getDeclaredField(name))
          .get(owner);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("unsupported release of Ratis", e);
    }
  }

  /// Closes the server, and interrupts the writer after Ratis has asked it to end.
  void close(Closeable server) throws IOException {
    var closed = new AtomicBoolean();
    Thread.ofPlatform().daemon().name("raft-close").start(() -> interruptAfterShutdown(closed));
    try {
      server.close();
    } finally {
      closed.set(true);
    }
  }

  private void interruptAfterShutdown(AtomicBoolean serverClosed) {
    while (!serverClosed.get()) {
      if (executor.isShutdown()) {
        LockSupport.parkNanos(GRACE_PERIOD.toNanos());
        executor.shutdownNow();
        return;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }
}

package org.consulkv.consensus.ratis;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.raftlog.RaftLog;

/// Ends the thread with which Ratis writes a log, once that log is closed. Left alone, an idle
/// writer notices that only once a second, and closing the server waits for it.
///
/// An interrupt would also close the file that the thread is writing. So it is sent only when the
/// log accepts no more work, and the thread was waiting for work at two checks in a row. If it has
/// taken a last entry in between, nobody has acknowledged that entry, and the file is as after a
/// crash.
///
/// Threading: thread-safe.
final class IdleLogWriter implements AutoCloseable {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(5);

  private volatile boolean closed;

  /// Watches the writer until [#close].
  void endAfter(RaftLog log, Thread writer) {
    var _ = Thread.ofVirtual().name("raft-close").start(() -> watch(log, writer));
  }

  private void watch(RaftLog log, Thread writer) {
    int idleChecks = 0;
    while (!closed && idleChecks < 2) {
      LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
      boolean isIdle = !log.isOpened() && writer.getState() == Thread.State.TIMED_WAITING;
      idleChecks = isIdle ? idleChecks + 1 : 0;
    }
    if (!closed) {
      writer.interrupt();
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}

package org.consulkv.consensus.ratis;

import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.AwaitToRun;
import org.consulkv.ports.Invariant;

/// Ends the thread with which Ratis evicts entries from its cache.
///
/// Ratis 3.3.1 waits for that thread while it holds the lock of the log, which the thread may need
/// in order to end (RATIS-2719).
final class CacheEviction {
  private CacheEviction() {}

  /// Call it before the log closes, and without its lock. Blocks, and may be repeated.
  static void stop(RaftLog log) {
    // An interrupt is one cause of a failed write, and would end the wait at once.
    boolean interrupted = Thread.interrupted();
    try {
      ((AwaitToRun) OpenSegment.field(log, "cacheEviction").get(log)).close();
    } catch (ReflectiveOperationException e) {
      throw new Invariant.Broken("cannot access the eviction thread of the log: " + e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}

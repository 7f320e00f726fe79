package org.consulkv.consensus.replica;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Decides how far the log is truncated after a snapshot.
///
/// The leader keeps the entries that a responsive follower lacks. Otherwise a follower that needs
/// longer for one snapshot than the leader for the next would receive snapshots forever.
///
/// Threading: thread-safe.
public final class LogRetention {
  /// Limit of the entries that are kept because of `raft_trailing_logs`.
  static final long TRAILING_BYTES = 64L << 20;

  /// Limit of the entries that are kept for followers, in intervals between snapshots. The snapshot
  /// that a follower receives is up to one interval old and up to two intervals long. A follower
  /// that can catch up at all receives it faster than the log grows.
  private static final int BACKLOG_INTERVALS = 4;

  /// An entry counts at least this much against that limit, because Ratis keeps its position and
  /// term in the heap.
  private static final int MIN_ENTRY_BYTES = 1024;

  private final AppliedBytes applied;
  private final Set<Follower> followers = ConcurrentHashMap.newKeySet();

  /// A server to which this one replicates.
  public interface Follower {
    /// Whether it answered the last request.
    boolean isResponsive();

    /// The last entry that it is known to have; -1 if there is none.
    long matchIndex();
  }

  /// The state of the log after a snapshot.
  ///
  /// @param snapshotIndex the last entry that the snapshot covers
  /// @param trailingEntries `raft_trailing_logs`
  /// @param freeBytes on the disk
  public record Compaction(
      long snapshotIndex, long snapshotBytes, long trailingEntries, long freeBytes) {}

  public LogRetention(AppliedBytes applied) {
    this.applied = applied;
  }

  public void add(Follower follower) {
    followers.add(follower);
  }

  public void remove(Follower follower) {
    followers.remove(follower);
  }

  /// Returns the last entry to drop; negative for none.
  ///
  /// @param lastIndex the last entry of the log
  public long lastToDrop(Compaction compaction, long lastIndex) {
    long trailing =
        Math.max(lastIndex - compaction.trailingEntries(), applied.indexBefore(TRAILING_BYTES));
    long last = Math.min(compaction.snapshotIndex(), trailing);
    long interval = SnapshotScheduler.bytesBetweenSnapshots(compaction.snapshotBytes());
    // The next snapshot, and the entries until it is complete, must still fit.
    if (compaction.freeBytes() < compaction.snapshotBytes() + 2 * interval) {
      return last;
    }
    long backlog = BACKLOG_INTERVALS * interval;
    long tooOld = Math.max(applied.indexBefore(backlog), lastIndex - backlog / MIN_ENTRY_BYTES);
    for (Follower follower : followers) {
      if (follower.isResponsive()) {
        // The matching entry stays too, because the next request names its term.
        last = Math.min(last, Math.max(follower.matchIndex() - 1, tooOld));
      }
    }
    return last;
  }
}

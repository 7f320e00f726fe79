package org.consulkv.server.keyvalue.kv;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;

/// Decides when tombstones are removed. A tombstone keeps the index of a prefix from decreasing
/// after keys were deleted; it is needed as long as a client may still wait with the old index.
///
/// The state's index is recorded at regular intervals. When a recorded index is older than the TTL,
/// the leader removes all tombstones up to it together. Followers keep records too, because
/// otherwise no tombstone would be removed while the leader changes more often than the TTL. A
/// server starts without records, so a tombstone can live longer than its TTL but never shorter.
///
/// Threading: guarded by its own lock.
public final class TombstoneReaper {
  private final Clock clock;
  private final PeriodicTask task;
  private final Duration ttl;
  private final Duration step;
  private final LongSupplier index;
  private final LongConsumer reap;
  private final Deque<Mark> marks = new ArrayDeque<>();

  private record Mark(long index, long atNanos) {}

  /// @param ttl minimum time for which a tombstone is kept
  /// @param step interval at which the index is recorded
  /// @param index returns the state's current index
  /// @param reap removes the tombstones up to an index through the log, if this server leads
  public TombstoneReaper(
      Clock clock,
      Timers timers,
      Duration ttl,
      Duration step,
      LongSupplier index,
      LongConsumer reap) {
    this.clock = clock;

    this.ttl = ttl;
    this.step = step;
    this.index = index;
    this.reap = reap;
    task = PeriodicTask.every("tombstone_reaper", timers, step, this::tick);
  }

  /// Starts without records, on leaders and followers.
  public synchronized void start() {
    stop();
    mark();
    task.startAfter(step);
  }

  /// Stops when the server stops.
  public synchronized void stop() {
    marks.clear();
    task.stop();
  }

  private void tick() {
    long due = -1;
    synchronized (this) {
      if (!task.isStarted()) {
        return;
      }
      long nowNanos = clock.nanos();
      Mark oldest = marks.peekFirst();
      while (oldest != null && nowNanos - oldest.atNanos() >= ttl.toNanos()) {
        due = oldest.index();
        marks.removeFirst();
        oldest = marks.peekFirst();
      }
      mark();
    }
    if (due >= 0) {
      reap.accept(due);
    }
  }

  private void mark() {
    marks.addLast(new Mark(index.getAsLong(), clock.nanos()));
  }
}

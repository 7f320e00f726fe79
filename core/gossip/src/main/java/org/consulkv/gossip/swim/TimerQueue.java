package org.consulkv.gossip.swim;

import java.util.PriorityQueue;

/// Actions to run at given times. It has no thread: its owner calls [#runDue] at the time that
/// [#nextNanos] returns.
///
/// Threading: confined to the owner's loop.
public final class TimerQueue {
  /// Cancelled entries are removed when the queue has doubled, but not below this size.
  private static final int MIN_PURGE_SIZE = 4096;

  private final PriorityQueue<Entry> entries = new PriorityQueue<>(TimerQueue::compare);
  private long order;
  private int purgeAtSize = MIN_PURGE_SIZE;

  /// A scheduled action.
  public static final class Entry {
    private final long atNanos;
    private final long order;
    private final Runnable action;
    private boolean cancelled;

    private Entry(long atNanos, long order, Runnable action) {
      this.atNanos = atNanos;
      this.order = order;
      this.action = action;
    }

    /// Prevents the action from running, if it has not run yet.
    public void cancel() {
      cancelled = true;
    }
  }

  public Entry schedule(long timeNanos, Runnable action) {
    Entry entry = new Entry(timeNanos, order++, action);
    entries.add(entry);
    if (entries.size() >= purgeAtSize) {
      entries.removeIf(queued -> queued.cancelled);
      purgeAtSize = Math.max(MIN_PURGE_SIZE, 2 * entries.size());
    }
    return entry;
  }

  /// The time of the next action; `Long.MAX_VALUE` if there is none.
  public long nextNanos() {
    dropCancelled();
    Entry next = entries.peek();
    return next == null ? Long.MAX_VALUE : next.atNanos;
  }

  /// Runs the actions that are due, in order.
  public void runDue(long nowNanos) {
    while (nextNanos() <= nowNanos) {
      Entry entry = entries.remove();
      entry.action.run();
    }
  }

  private static int compare(Entry a, Entry b) {
    return a.atNanos == b.atNanos
        ? Long.compare(a.order, b.order)
        : Long.compare(a.atNanos, b.atNanos);
  }

  private void dropCancelled() {
    for (Entry next = entries.peek(); next != null && next.cancelled; next = entries.peek()) {
      entries.remove();
    }
  }
}

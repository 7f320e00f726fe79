package org.consulkv.server.engine.blocking;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;

/// Limits the watchers of large results to a third of the CPU time, all together.
///
/// Equal queries share their evaluation and their encoding, but each waiter needs its own copy of
/// the response in its socket. Three hundred copies of 2 MB occupy an event loop for a fifth of a
/// second, after every change. So the groups of such queries are served round-robin, in the order
/// in which they became due. Work that costs `c` moves the start of the next turn by `c` divided by
/// the share. A group evaluates its query only when its turn begins, so the changes that it has
/// waited through cost nothing, and its waiters get fewer, newer answers. A turn answers only the
/// oldest waiters of a crowd, which then queues again: its last waiters get a result as fresh as
/// its first, and other groups do not wait for all of them.
///
/// The cost is estimated from rows and bytes, because a socket may take most of a response later.
/// What the work is measured to take beyond the estimate, as for encoding or TLS, is added.
///
/// No group waits forever: a turn holds nothing that it would have to release, and while groups are
/// queued, only the turns before theirs are charged.
///
/// Threading: thread-safe; guarded by its own lock, which is not held while a turn begins.
final class LargeResultShare {
  /// Shorter responses do not use the share.
  static final long LARGE_BYTES = 128 * 1024;

  private static final double SHARE_OF_EACH_PROCESSOR = 1.0 / 3;

  private static final long EVALUATION_NANOS_PER_ROW = 500;

  /// Sending may cost this much in each turn, and at least [#SEND_NANOS_PER_ROW].
  private static final long TURN_NANOS = Duration.ofMillis(50).toNanos();

  /// About four times the cost of evaluating and encoding a row, which each turn repeats.
  private static final long SEND_NANOS_PER_ROW = 6_000;

  /// A longer measurement is more likely a pause of the process than work.
  private static final long MAX_MEASURED_NANOS = Duration.ofMillis(100).toNanos();

  private final Clock clock;
  private final Timers timers;
  private final double processors;
  private final SequencedSet<Turn> queue = new LinkedHashSet<>();

  /// The earliest start of the next turn.
  private long freeAtNanos;

  /// Whether [#beginTurns] is scheduled or running. True whenever the queue is not empty.
  private boolean active;

  interface Turn {
    /// Hands the work to its executor, and returns the estimated cost of its evaluation.
    long beginTurn();
  }

  LargeResultShare(Clock clock, Timers timers, int processors) {
    this.clock = clock;
    this.timers = timers;
    this.processors = SHARE_OF_EACH_PROCESSOR * processors;
    freeAtNanos = clock.nanos();
  }

  static long evaluationNanos(long rows) {
    return rows * EVALUATION_NANOS_PER_ROW;
  }

  /// Returns the cost of the responses that one turn may send.
  static long turnLimitNanos(long rows) {
    return Math.max(TURN_NANOS, rows * SEND_NANOS_PER_ROW);
  }

  /// Estimates the cost of sending a response to one waiter. A shared response is only copied, and
  /// is about a tenth as long if it is compressed. A longer one is encoded and compressed for each.
  static long sendNanos(long responseBytes, boolean compressed) {
    if (responseBytes <= OutputBudget.MAX_SHARED_BYTES) {
      return responseBytes / (compressed ? 20 : 2);
    }
    return responseBytes * (compressed ? 10 : 4);
  }

  long nowNanos() {
    return clock.nanos();
  }

  /// Returns the time that work has taken, as far as it counts.
  long measuredSince(long startNanos) {
    return Math.min(clock.nanos() - startNanos, MAX_MEASURED_NANOS);
  }

  /// Returns the time in which the share provides this much CPU time.
  long stretch(long costNanos) {
    return (long) (costNanos / processors);
  }

  /// Queues a turn, which begins on the thread of the timers.
  synchronized void await(Turn turn) {
    queue.add(turn);
    if (!active) {
      active = true;
      scheduleTurns();
    }
  }

  synchronized void cancel(Turn turn) {
    queue.remove(turn);
  }

  /// Charges work of a turn. A negative cost counts as none.
  synchronized void charge(long costNanos) {
    freeAtNanos = clock.nanos() + backlogNanos() + stretch(Math.max(0, costNanos));
  }

  /// Whether a new turn would have to wait.
  synchronized boolean isBusy() {
    return !queue.isEmpty() || backlogNanos() > 0;
  }

  private long backlogNanos() {
    return Math.max(0, freeAtNanos - clock.nanos());
  }

  private void scheduleTurns() {
    timers.after(Duration.ofNanos(backlogNanos()), this::beginTurns);
  }

  private void beginTurns() {
    try {
      for (Turn turn = takeDue(); turn != null; turn = takeDue()) {
        charge(turn.beginTurn());
      }
    } finally {
      scheduleRest();
    }
  }

  private synchronized @Nullable Turn takeDue() {
    return queue.isEmpty() || backlogNanos() > 0 ? null : queue.removeFirst();
  }

  private synchronized void scheduleRest() {
    active = !queue.isEmpty();
    if (active) {
      scheduleTurns();
    }
  }
}

package org.consulkv.limits.expiry;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;

/// The [ExpiryGuard] of one agent: a list of the latest periods of missed time.
///
/// Deadlines stay on the ordinary clock, so a renewal costs nothing here. When a deadline has
/// passed, its owner asks for the [#remaining] time: the missed time since the renewal, less the
/// time by which the deadline is overdue. Without missed time that is zero, and nothing is delayed.
///
/// A pause of the process shows as a late tick. All timers are due after a pause, in any order, so
/// each question first tests whether the tick is late. Every period lasts a second longer than its
/// cause. In that second the process reads the renewals that have waited in its sockets.
///
/// Invariants: the periods are ordered and disjoint, and each is at least a second long. Without
/// the oldest, they are shorter than the maximal extension, which bounds their number.
///
/// Threading: guarded by its own lock, which is not held while a task runs.
public final class MissedTime implements ExpiryGuard {
  private static final Duration TICK = Duration.ofMillis(500);

  /// A tick that is later shows a pause. So every pause of more than 750 ms is noticed.
  private static final long TOLERANCE_NANOS = Duration.ofMillis(250).toNanos();

  private static final long CATCH_UP_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long MAX_NANOS = MAX_EXTENSION.toNanos();

  private final Clock clock;
  private final Timers timers;

  /// Times are relative to this reading of the clock, so that they can be compared.
  private final long originNanos;

  private final Deque<Period> periods = new ArrayDeque<>();
  private final List<Runnable> tickActions = new CopyOnWriteArrayList<>();
  private long totalNanos;
  private Period lastPause = new Period(0, 0);
  private int watches;
  private boolean isTicking;

  /// The time up to which pauses are recorded: that of the last tick, or the end of a pause.
  private long observedNanos;

  private record Period(long startNanos, long endNanos) {
    long nanos() {
      return endNanos - startNanos;
    }
  }

  public MissedTime(Clock clock, Timers timers) {
    this.clock = clock;
    this.timers = timers;
    originNanos = clock.nanos();
  }

  private long nowNanos() {
    return clock.nanos() - originNanos;
  }

  @Override
  public synchronized void missed(Duration waited) {
    long nowNanos = nowNanos();
    add(new Period(nowNanos - nanosUpTo(MAX_NANOS, waited), nowNanos + CATCH_UP_NANOS));
  }

  private static long nanosUpTo(long limitNanos, Duration time) {
    return Math.clamp(TimeUnit.NANOSECONDS.convert(time), 0, limitNanos);
  }

  /// @param period ends no earlier than all others
  private void add(Period period) {
    long startNanos = period.startNanos;
    while (!periods.isEmpty() && periods.getLast().endNanos >= startNanos) {
      Period overlapping = periods.removeLast();
      totalNanos -= overlapping.nanos();
      startNanos = Math.min(startNanos, overlapping.startNanos);
    }
    periods.add(new Period(startNanos, period.endNanos));
    totalNanos += periods.getLast().nanos();
    while (totalNanos - periods.getFirst().nanos() >= MAX_NANOS) {
      totalNanos -= periods.removeFirst().nanos();
    }
  }

  /// Records a pause if the tick is late, and returns the present time.
  private long observe() {
    long nowNanos = nowNanos();
    if (isTicking && nowNanos - observedNanos > TICK.toNanos() + TOLERANCE_NANOS) {
      lastPause = new Period(observedNanos, nowNanos + CATCH_UP_NANOS);
      add(lastPause);
      observedNanos = nowNanos;
    }
    return nowNanos;
  }

  @Override
  public synchronized Duration lastMissed(Duration within) {
    long nowNanos = observe();
    Period last = periods.peekLast();
    return last == null || nowNanos - last.endNanos > within.toNanos()
        ? Duration.ZERO
        : Duration.ofNanos(last.nanos());
  }

  @Override
  public synchronized Duration remaining(Duration ttl, Duration overdue) {
    long nowNanos = observe();
    long dueNanos = nowNanos - overdue.toNanos();
    long renewedNanos = dueNanos - nanosUpTo(Long.MAX_VALUE / 4, ttl);
    long missedNanos = 0;
    for (Period period : periods) {
      missedNanos += Math.max(0, period.endNanos - Math.max(period.startNanos, renewedNanos));
    }
    long endNanos = dueNanos + Math.min(missedNanos, MAX_NANOS);
    if (lastPause.startNanos < endNanos) {
      // If the extension ends within a pause, the renewals that have waited are still read first.
      endNanos = Math.max(endNanos, lastPause.endNanos);
    }
    return Duration.ofNanos(Math.max(0, endNanos - nowNanos));
  }

  @Override
  public Scheduled watch() {
    var isCancelled = new AtomicBoolean();
    addWatches(1);
    return () -> {
      if (!isCancelled.getAndSet(true)) {
        addWatches(-1);
      }
    };
  }

  /// Only the tick stops ticking, so that a renewal, which replaces a watch, hides no pause.
  private synchronized void addWatches(int count) {
    watches += count;
    if (watches > 0 && !isTicking) {
      isTicking = true;
      observedNanos = nowNanos();
      timers.after(TICK, this::tick);
    }
  }

  private void tick() {
    synchronized (this) {
      observedNanos = observe();
      isTicking = watches > 0;
      if (!isTicking) {
        return;
      }
      timers.after(TICK, this::tick);
    }
    tickActions.forEach(action -> AsyncErrors.reporting(action).run());
  }

  @Override
  public void onTick(Runnable action) {
    tickActions.add(action);
  }

  @Override
  public Timers extending(Timers base) {
    return (ttl, task) -> {
      var timer = new TtlTimer(base, ttl, task);
      timer.schedule(ttl);
      return timer;
    };
  }

  /// Threading: guarded by its own lock, which is taken before that of the outer class.
  private final class TtlTimer implements Scheduled {
    private final Timers base;
    private final Duration ttl;
    private final Runnable task;
    private final long startNanos = nowNanos();
    private Scheduled next = () -> {};
    private boolean hasEnded;

    TtlTimer(Timers base, Duration ttl, Runnable task) {
      this.base = base;
      this.ttl = ttl;
      this.task = task;
      addWatches(1);
    }

    synchronized void schedule(Duration delay) {
      if (!hasEnded) {
        next = base.after(delay, this::passed);
      }
    }

    private void passed() {
      Duration rest = remaining(ttl, Duration.ofNanos(nowNanos() - startNanos).minus(ttl));
      if (rest.isPositive()) {
        schedule(rest);
      } else if (end()) {
        task.run();
      }
    }

    @Override
    public void cancel() {
      end();
    }

    /// Returns false if it had ended before.
    private synchronized boolean end() {
      if (hasEnded) {
        return false;
      }
      hasEnded = true;
      next.cancel();
      addWatches(-1);
      return true;
    }
  }
}

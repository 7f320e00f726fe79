package org.consulkv.server.format.filter;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.consulkv.server.engine.blocking.QueryEvaluator;

/// Limits the time of one evaluation of a filter, which may run on an event loop. The limit is
/// checked after each [#step], whose own work must be bounded.
///
/// Threading: confined to one thread.
final class TimeLimit {
  private static final Duration MAX = Duration.ofMillis(500);

  /// Maximum time that is counted for one step, so that a pause of the process is not mistaken for
  /// a slow filter.
  private static final long MAX_STEP_NANOS = Duration.ofMillis(200).toNanos();

  /// After this time, a query leaves its event loop.
  private static final long SLOW_NANOS = Duration.ofMillis(10).toNanos();

  private static final ScopedValue<TimeLimit> CURRENT = ScopedValue.newInstance();

  private final LongSupplier nanoTime;
  private final ScopedValue.Carrier binding = ScopedValue.where(CURRENT, this);
  private long remainingNanos = MAX.toNanos();
  private long lastNanos;

  TimeLimit(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /// Tests one value of the evaluation.
  <T> boolean test(Predicate<T> predicate, T value) {
    lastNanos = nanoTime.getAsLong();
    return binding.call(() -> predicate.test(value));
  }

  /// Returns a predicate that checks the limit after each test.
  static <T> Predicate<T> step(Predicate<T> predicate) {
    return value -> {
      boolean holds = predicate.test(value);
      CURRENT.get().check();
      return holds;
    };
  }

  private void check() {
    long nowNanos = nanoTime.getAsLong();
    remainingNanos -= Math.min(nowNanos - lastNanos, MAX_STEP_NANOS);
    lastNanos = nowNanos;
    if (MAX.toNanos() - remainingNanos > SLOW_NANOS) {
      QueryEvaluator.reportSlow();
    }
    if (remainingNanos < 0) {
      throw Filter.tooLarge("testing the values takes longer than " + MAX.toMillis() + " ms");
    }
  }
}

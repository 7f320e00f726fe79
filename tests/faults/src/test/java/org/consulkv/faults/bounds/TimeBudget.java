package org.consulkv.faults.bounds;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Divides the time of `-Dfaults.minutes` among the cases of a test. Later cases get the time that
/// earlier ones did not use. Without that property, the time does not run out.
///
/// Threading: confined to the test's thread.
final class TimeBudget {
  private static final Duration TOTAL =
      Duration.ofMinutes(Integer.getInteger("faults.minutes", 100_000_000));

  private final long startNanos = System.nanoTime();
  private int casesLeft;

  TimeBudget(int cases) {
    casesLeft = cases;
  }

  /// Returns the time for the next case.
  Duration nextShare() {
    return TOTAL.minusNanos(System.nanoTime() - startNanos).dividedBy(casesLeft--);
  }

  /// Returns a condition that holds from now until this time has passed.
  static BooleanSupplier within(Duration time) {
    long fromNanos = System.nanoTime();
    return () -> System.nanoTime() - fromNanos < time.toNanos();
  }

  static void reportOmitted(String name, int omitted, int all) {
    if (omitted > 0) {
      System.out.printf("%s: no time was left for %d of %d inputs%n", name, omitted, all);
    }
  }
}

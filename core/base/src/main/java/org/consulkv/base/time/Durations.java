package org.consulkv.base.time;

import java.time.Duration;

/// Multiplies and divides durations without `BigDecimal`, which the methods of [Duration] use. In
/// JDK 25, initializing that class allocates 10 MB and delays the start of an agent (ADR 0261).
public final class Durations {
  private Durations() {}

  /// @throws ArithmeticException if the product overflows
  public static Duration multiply(Duration duration, long factor) {
    return Duration.ofSeconds(
        Math.multiplyExact(duration.getSeconds(), factor),
        Math.multiplyExact(duration.getNano(), factor));
  }

  /// Rounds towards zero.
  ///
  /// @throws ArithmeticException if the duration is longer than 292 years, or the divisor is 0
  public static Duration divide(Duration duration, long divisor) {
    return Duration.ofNanos(duration.toNanos() / divisor);
  }
}

package org.consulkv.faults.node;

import java.time.Duration;

/// The time limits of the fault tests. They only catch hangs, so they hold on a loaded machine too.
/// A test asserts safety, order and counts, and leaves speed to the benchmarks.
public final class TimeLimits {
  /// For anything that must happen eventually, such as a start, an election or a repair. It is well
  /// below the wait time of the watchers, so a missed notification still fails a test.
  public static final Duration HANG = Duration.ofMinutes(3);

  /// For the response to one request.
  public static final Duration RESPONSE = Duration.ofMinutes(1);

  /// For the response to a well-behaved client during an attack. On an idle machine, a lower
  /// `-Dfaults.answer_millis` finds inputs that delay other clients.
  public static final Duration BYSTANDER =
      Duration.ofMillis(Long.getLong("faults.answer_millis", RESPONSE.toMillis()));

  private TimeLimits() {}
}

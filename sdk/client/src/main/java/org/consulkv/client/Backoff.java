package org.consulkv.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// The pauses between the attempts of a retry loop, and which of its failures to report.
///
/// Threading: confined to the thread of the loop.
final class Backoff {
  private static final long MIN_MILLIS = 100;
  private static final Duration MAX_RETRY_AFTER = Duration.ofMinutes(1);

  private final long maxMillis;
  private long millis = MIN_MILLIS;
  private String lastFailure = "";

  Backoff(Duration max) {
    maxMillis = max.toMillis();
  }

  /// Records a failure, and returns whether it differs from the previous one.
  boolean record(Throwable failure) {
    String previous = lastFailure;
    lastFailure = failure.toString();
    return !lastFailure.equals(previous);
  }

  boolean isFailing() {
    return !lastFailure.isEmpty();
  }

  /// Returns a random pause, whose range doubles with each call. It honours `Retry-After`.
  Duration next(Throwable failure) {
    Duration pause = jittered(Duration.ofMillis(millis), failure);
    millis = Math.min(maxMillis, millis * 2);
    return Collections.min(List.of(pause, MAX_RETRY_AFTER));
  }

  /// Returns from 50 to 100 % of a pause, or from 100 to 150 % of the failure's `Retry-After` if
  /// that is longer. Clients that have failed together then do not retry together.
  static Duration jittered(Duration pause, Throwable failure) {
    long askedMillis =
        failure instanceof ConsulException call ? call.toClientError().retryAfter().toMillis() : 0;
    double random = ThreadLocalRandom.current().nextDouble(0.5);
    return Duration.ofMillis(
        (long) Math.max(pause.toMillis() * (0.5 + random), askedMillis * (1 + random)));
  }

  void reset() {
    millis = MIN_MILLIS;
    lastFailure = "";
  }
}

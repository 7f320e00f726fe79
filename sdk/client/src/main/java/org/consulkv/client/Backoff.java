package org.consulkv.client;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/// The pauses between the attempts of a retry loop, and which of its failures to report.
///
/// Threading: confined to the thread of the loop.
final class Backoff {
  private static final long MIN_MILLIS = 100;
  private static final long MAX_RETRY_AFTER_MILLIS = 60_000;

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
    long askedMillis = failure instanceof ConsulException call ? call.retryAfter().toMillis() : 0;
    long randomMillis = ThreadLocalRandom.current().nextLong(millis / 2, millis);
    millis = Math.min(maxMillis, millis * 2);
    return Duration.ofMillis(Math.max(randomMillis, Math.min(askedMillis, MAX_RETRY_AFTER_MILLIS)));
  }

  void reset() {
    millis = MIN_MILLIS;
    lastFailure = "";
  }
}

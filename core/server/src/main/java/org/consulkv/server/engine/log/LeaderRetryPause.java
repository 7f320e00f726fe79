package org.consulkv.server.engine.log;

import java.time.Duration;

/// The pause before a server retries a request that waits for a leader. A few requests find a new
/// leader almost at once. Many requests pause longer, so that their retries do not slow down the
/// election.
public final class LeaderRetryPause {
  private static final long MIN_MILLIS = 20;
  private static final long MAX_MILLIS = 400;
  private static final long MILLIS_PER_REQUEST = 4;

  private LeaderRetryPause() {}

  /// The mean pause; callers add jitter.
  ///
  /// @param waiting the number of requests that wait
  public static Duration of(int waiting) {
    return Duration.ofMillis(Math.clamp(waiting * MILLIS_PER_REQUEST, MIN_MILLIS, MAX_MILLIS));
  }
}

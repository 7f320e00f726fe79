package org.consulkv.ports.loop;

import java.time.Duration;
import org.consulkv.ports.AsyncErrors;

/// A failure that may ask for a pause before the next attempt, as the HTTP header of that name
/// does.
public interface RetryAfter {
  /// The pause that a server asks for when it refuses a request because of load.
  Duration UNDER_LOAD = Duration.ofSeconds(1);

  /// Zero unless the request was refused because of load.
  Duration retryAfter();

  /// Whether a server has refused a request because of load. It had no effect, and the server
  /// works.
  static boolean isLoad(Throwable failure) {
    return AsyncErrors.cause(failure) instanceof RetryAfter refusal
        && refusal.retryAfter().isPositive();
  }

  /// Returns the pause of a backoff. If the failure asks for more, the two are added, which keeps
  /// the jitter of the backoff.
  static Duration honoured(Duration pause, Throwable failure) {
    Duration asked =
        AsyncErrors.cause(failure) instanceof RetryAfter refusal
            ? refusal.retryAfter()
            : Duration.ZERO;
    return pause.compareTo(asked) < 0 ? pause.plus(asked) : pause;
  }
}

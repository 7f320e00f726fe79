package org.consulkv.protocol.retry;

import java.time.Duration;
import java.util.function.Supplier;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.RetryBudget;
import org.consulkv.protocol.http.Transport;

/// Decides whether and when a failed request is repeated, for all our clients.
///
/// - [#during] repeats an action for a limited time.
/// - An endless loop pauses for [#pauseAfter], or for the growing pauses of a [Backoff].
public final class Retries {
  private static final Duration QUICK_PAUSE = Duration.ofMillis(70);

  /// A loop asks again after this time, whatever `Retry-After` says.
  private static final Duration MAX_LOOP_PAUSE = Duration.ofMinutes(1);

  private Retries() {}

  /// Repeats an action that is safe to repeat after [transient][ClientError#isTransient] errors:
  /// behind a load balancer, the next connection may reach another agent. No attempt starts later
  /// than the limit after the first one, or without a budget. Refusals are left to the transport.
  /// If the thread is interrupted, it throws the last error and keeps the interrupt status.
  public static <T> T during(Transport transport, Duration limit, Supplier<T> action) {
    ClientClock clock = transport.clock();
    RetryBudget budget = transport.retryBudget();
    long startNanos = clock.nanos();
    for (boolean isRetry = false; ; isRetry = true) {
      try {
        T result = action.get();
        if (isRetry) {
          budget.refund();
        }
        return result;
      } catch (ClientError e) {
        if (!e.isTransient()
            || e.isRefusal()
            || clock.since(startNanos).compareTo(limit) >= 0
            || !budget.tryTake()) {
          throw e;
        }
        try {
          clock.pause(pauseAfter(clock, QUICK_PAUSE, e));
        } catch (InterruptedException interrupt) {
          Thread.currentThread().interrupt();
          throw e;
        }
      }
    }
  }

  /// Returns the pause of a loop after a failure: the planned one [with jitter][#jittered], or
  /// longer if a [ClientError] has asked for that.
  public static Duration pauseAfter(ClientClock clock, Duration planned, Throwable failure) {
    Duration asked = failure instanceof ClientError error ? error.retryAfter() : Duration.ZERO;
    return jittered(planned, min(asked, MAX_LOOP_PAUSE), clock.random());
  }

  /// Returns from 75 to 125 % of a pause, or from 100 to 150 % of `Retry-After` if that is longer.
  /// Clients that have failed together then do not retry together.
  ///
  /// @param random from 0 to below 1
  public static Duration jittered(Duration planned, Duration retryAfter, double random) {
    double extra = random / 2;
    return Duration.ofMillis(
        (long) Math.max(planned.toMillis() * (0.75 + extra), retryAfter.toMillis() * (1 + extra)));
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) <= 0 ? one : other;
  }

  /// The pauses of an endless loop, which double while it fails, and which failures to report.
  ///
  /// Threading: confined to the thread of the loop.
  public static final class Backoff {
    private final ClientClock clock;
    private final Duration first;
    private final Duration max;
    private Duration planned;
    private String lastFailure = "";

    public Backoff(ClientClock clock, Duration first, Duration max) {
      this.clock = clock;
      this.first = first;
      this.max = max;
      planned = first;
    }

    /// Records a failure, and returns whether it differs from the previous one.
    public boolean record(Throwable failure) {
      String previous = lastFailure;
      lastFailure = failure.toString();
      return !lastFailure.equals(previous);
    }

    /// Whether a failure was [recorded][#record] since the last [#reset].
    public boolean isFailing() {
      return !lastFailure.isEmpty();
    }

    /// Returns the [pause][#pauseAfter] after a failure.
    public Duration next(Throwable failure) {
      Duration pause = pauseAfter(clock, planned, failure);
      planned = min(max, planned.plus(planned));
      return pause;
    }

    /// Learns of a success.
    public void reset() {
      planned = first;
      lastFailure = "";
    }
  }
}

package org.consulkv.protocol.retry;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.protocol.http.ClientError;

/// Waits between attempts. Tests replace it with virtual time.
public interface RetryDelay {
  /// Waits in real time. It may return early.
  RetryDelay REAL =
      new RetryDelay() {
        @Override
        public void pause(Duration time) throws InterruptedException {
          LockSupport.parkNanos(time.toNanos());
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
        }

        @Override
        public void beforeRetry(Duration planned, ClientError error) throws InterruptedException {
          pause(jittered(planned, error.retryAfter()));
        }
      };

  void pause(Duration time) throws InterruptedException;

  /// Waits after a failure, for at least its `Retry-After`. [#REAL] adds [jitter][#jittered].
  default void beforeRetry(Duration planned, ClientError error) throws InterruptedException {
    pause(planned.compareTo(error.retryAfter()) > 0 ? planned : error.retryAfter());
  }

  /// Returns from 75 to 125 % of a pause, or from 100 to 150 % of `Retry-After` if that is longer.
  /// Processes that have failed together then do not retry together.
  static Duration jittered(Duration planned, Duration retryAfter) {
    double random = ThreadLocalRandom.current().nextDouble(0.5);
    return Duration.ofMillis(
        (long)
            Math.max(planned.toMillis() * (0.75 + random), retryAfter.toMillis() * (1 + random)));
  }
}

package org.consulkv.protocol.retry;

import java.time.Duration;
import java.util.function.Supplier;
import org.consulkv.protocol.http.ClientError;

/// Repeats requests that are safe to repeat. Behind a load balancer, a failure says little about
/// the next connection, which may reach another agent.
public final class Retry {
  private static final Duration PAUSE = Duration.ofMillis(50);

  private Retry() {}

  /// Repeats an attempt after [transient][ClientError#isTransient] errors. No attempt starts later
  /// than the limit after the first one. Refusals are left to the transport.
  public static <T> T during(Duration limit, Supplier<T> attempt) {
    long startNanos = System.nanoTime();
    while (true) {
      try {
        return attempt.get();
      } catch (ClientError e) {
        if (!e.isTransient() || System.nanoTime() - startNanos >= limit.toNanos() || !pause(e)) {
          throw e;
        }
      }
    }
  }

  /// Returns false if the thread was interrupted.
  private static boolean pause(ClientError error) {
    try {
      RetryDelay.REAL.beforeRetry(PAUSE, error);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}

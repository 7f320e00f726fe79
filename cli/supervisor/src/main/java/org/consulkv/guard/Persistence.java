package org.consulkv.guard;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.retry.Retries;

/// Repeats the requests of a guard that are safe to repeat.
///
/// @param interrupt shortens the time for which it tries
record Persistence(ClientClock clock, CompletableFuture<?> interrupt, Output output) {
  private static final Duration RETRY = Duration.ofMillis(250);

  /// Outlasts an election. Whoever has interrupted the guard does not wait much longer.
  private static final Duration AFTER_INTERRUPT = Duration.ofSeconds(15);

  /// Repeats an attempt through an outage, and while it returns empty.
  <T> T repeat(Supplier<Optional<T>> attempt) throws InterruptedException {
    long startNanos = clock.nanos();
    boolean hasWarned = false;
    while (true) {
      ClientError error = new ClientError("other keys of the folder keep changing");
      try {
        Optional<T> result = attempt.get();
        if (result.isPresent()) {
          return result.get();
        }
      } catch (ClientError e) {
        if (!e.kind().isOutage()) {
          throw e;
        }
        if (!hasWarned) {
          output.error("Warning! Waiting for the cluster: " + e.text());
          hasWarned = true;
        }
        error = e;
      }
      Duration limit = interrupt.isDone() ? AFTER_INTERRUPT : GuardedServices.OUTAGE_TIMEOUT;
      if (clock.since(startNanos).compareTo(limit) >= 0) {
        throw error;
      }
      clock.pause(Retries.pauseAfter(clock, RETRY, error));
    }
  }
}

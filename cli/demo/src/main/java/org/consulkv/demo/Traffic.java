package org.consulkv.demo;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;

/// Sends one request after the other, as an application would, and records how a fault affects
/// them. It repeats no request.
///
/// Threading: a thread of its own sends the requests. The results may be read after [#measure] has
/// returned.
final class Traffic {
  /// A fault, which returns when it has been carried out.
  interface Fault {
    void cause() throws InterruptedException;
  }

  /// The time after which a request fails, and for which a recovery is awaited.
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  static final Duration PAUSE = Duration.ofMillis(10);

  /// The successes in a row, after the fault, that count as a recovery.
  private static final int STEADY = 50;

  private final ClientClock clock;
  private final IntConsumer request;
  private final CompletableFuture<Long> causedNanos = new CompletableFuture<>();
  private final CompletableFuture<Long> startedNanos = new CompletableFuture<>();
  private int sent;
  private int failed;
  private int inARow;
  private long longestGapNanos;
  private long lastFailureNanos;
  private String lastError = "";

  private Traffic(ClientClock clock, IntConsumer request) {
    this.clock = clock;
    this.request = request;
  }

  /// Sends requests from just before a fault until they succeed steadily, or [#TIMEOUT] after it.
  ///
  /// @param request gets a serial number, and throws a [ClientError] if it fails
  static Traffic measure(ClientClock clock, IntConsumer request, Fault fault)
      throws InterruptedException {
    var traffic = new Traffic(clock, request);
    Thread sender = clock.start("traffic", traffic::send);
    try {
      long _ = traffic.startedNanos.join();
      fault.cause();
    } finally {
      traffic.causedNanos.complete(clock.nanos());
    }
    sender.join();
    return traffic;
  }

  private void send() {
    try {
      boolean _ = succeeds(); // not counted, because the first request loads classes
      startedNanos.complete(clock.nanos());
      long lastSuccessNanos = startedNanos.join();
      while (!causedNanos.isDone()
          || (inARow < STEADY && clock.nanos() - causedNanos.join() < TIMEOUT.toNanos())) {
        clock.pause(PAUSE);
        boolean afterFault = causedNanos.isDone();
        boolean succeeded = succeeds();
        long nowNanos = clock.nanos();
        sent++;
        if (succeeded) {
          inARow += afterFault ? 1 : 0;
          longestGapNanos = Math.max(longestGapNanos, nowNanos - lastSuccessNanos);
          lastSuccessNanos = nowNanos;
        } else {
          inARow = 0;
          failed++;
          lastFailureNanos = nowNanos - startedNanos.join();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      startedNanos.complete(clock.nanos());
    }
  }

  private boolean succeeds() {
    try {
      request.accept(sent);
      return true;
    } catch (ClientError e) {
      lastError = e.text();
      return false;
    }
  }

  /// Whether the last request succeeded, and was sent after the fault.
  boolean hasRecovered() {
    return inARow > 0;
  }

  boolean hasFailures() {
    return failed > 0;
  }

  /// Such as `1 of 57 failed`.
  String counts() {
    return failed + " of " + sent + " failed";
  }

  /// The longest time between two successes, which includes the pause of 10 ms.
  long longestGapMillis() {
    return Duration.ofNanos(longestGapNanos).toMillis();
  }

  /// The time from the start of the fault until the end of the last failed request.
  long lastFailureMillis() {
    return Duration.ofNanos(lastFailureNanos).toMillis();
  }

  String lastError() {
    return lastError;
  }
}

package org.consulkv.cli.client;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.RetryAfter;
import org.consulkv.protocol.retry.RetryDelay;

/// Waits out the refusals of a command's requests: status 429, and the kind `overloaded` with
/// `Retry-After`. Such a request has had no effect, even if it is a write.
///
/// Each retry follows `Retry-After` and a random time, and takes from the command's [RetryBudget].
/// While that is empty, requests wait longer. Those that keep something alive or give it up need no
/// budget.
///
/// Threading: thread-safe.
final class Refusals {
  private static final String VITAL =
      "/v1/(session/(renew|destroy)|kv-(renew|heartbeat)|agent/check/(pass|warn|fail|update)"
          + "|agent/service/deregister)/.*|/v1/kv/.*[?&]release=.*";

  private final RetryBudget budget;
  private final RetryDelay delay;
  private final LongSupplier clockNanos;
  private final OutputStream notices;
  private volatile boolean noted;

  /// @param notices receives one line, before the first wait
  Refusals(OutputStream notices, RetryDelay delay, LongSupplier clockNanos) {
    this.notices = notices;
    this.delay = delay;
    this.clockNanos = clockNanos;
    budget = new RetryBudget(clockNanos);
  }

  /// Sends a request until it is not refused, and returns its last response.
  ///
  /// @param limit for how long to wait
  Response send(Request request, Supplier<Response> attempt, Duration limit)
      throws InterruptedException {
    long startNanos = clockNanos.getAsLong();
    budget.countCall();
    Response response = attempt.get();
    for (Duration pause = pauseAfter(response); !pause.isZero(); ) {
      boolean isVital = request.pathAndQuery().matches(VITAL);
      do {
        Duration left = limit.minusNanos(clockNanos.getAsLong() - startNanos);
        if (pause.compareTo(left) > 0) {
          return response;
        }
        note(response);
        response.detach();
        delay.pause(Collections.min(List.of(RetryDelay.jittered(Duration.ZERO, pause), left)));
      } while (!isVital && !budget.tryTake());
      response = attempt.get();
      pause = pauseAfter(response);
      if (pause.isZero() && !isVital) {
        budget.refund();
      }
    }
    return response;
  }

  /// Returns zero if the request must not be repeated.
  private static Duration pauseAfter(Response response) {
    return response.header("X-Consul-Error-Effect").equals("unknown")
        ? Duration.ZERO
        : RetryAfter.of(response);
  }

  private void note(Response refusal) {
    if (!noted) {
      noted = true;
      new PrintStream(notices, true, StandardCharsets.UTF_8)
          .println(
              (refusal.status() == 429
                      ? "Note: a rate limit refuses requests (status 429)"
                      : "Note: the servers are overloaded (status 503)")
                  + "; waiting and trying again");
    }
  }
}

package org.consulkv.cli.client;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/// Waits out the refusals of a command's requests: status 429, and the kind `overloaded` with
/// `Retry-After`. Such a request has had no effect, even if it is a write.
///
/// Each retry follows `Retry-After` and a random time, and takes from the command's [RetryBudget].
/// While that is empty, requests wait longer. Those that keep something alive or give it up need no
/// budget.
///
/// Threading: thread-safe.
final class Refusals {
  /// Consul sends no `Retry-After`.
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

  /// Longer than any request waits.
  private static final Duration MAX_PAUSE = Duration.ofHours(1);

  /// The routes for health also use status 429 for their result, but without `Retry-After`.
  private static final String HEALTH = "/v1/(agent/health/.*|operator/autopilot/(health|state))";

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

  /// Returns the least pause after a refusal, and zero for any other response.
  static Duration retryAfter(Response response, String path) {
    if (response.status() != 429 && response.status() != 503) {
      return Duration.ZERO;
    }
    String header = response.header("Retry-After");
    boolean isRefusal =
        response.status() == 429
            ? !header.isEmpty() || !path.matches(HEALTH)
            : !header.isEmpty() && response.header(FailureKind.HEADER).equals("overloaded");
    return isRefusal ? parse(header) : Duration.ZERO;
  }

  /// The header has seconds or a date.
  private static Duration parse(String text) {
    long seconds;
    try {
      seconds =
          text.matches("\\d{1,18}")
              ? Long.parseLong(text)
              : Instant.now()
                      .until(
                          ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME),
                          ChronoUnit.SECONDS)
                  + 1;
    } catch (DateTimeParseException _) {
      seconds = 0;
    }
    return Duration.ofSeconds(Math.clamp(seconds, MIN_PAUSE.toSeconds(), MAX_PAUSE.toSeconds()));
  }

  /// Sends a request until it is not refused, and returns its last response.
  ///
  /// @param limit for how long to wait
  Response send(Request request, Duration limit) throws InterruptedException {
    long startNanos = clockNanos.getAsLong();
    budget.countCall();
    Response response = request.follow();
    for (Duration pause = pauseAfter(response, request); !pause.isZero(); ) {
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
      response = request.follow();
      pause = pauseAfter(response, request);
      if (pause.isZero() && !isVital) {
        budget.refund();
      }
    }
    return response;
  }

  /// Returns zero if the request must not be repeated.
  private static Duration pauseAfter(Response response, Request request) {
    return response.header("X-Consul-Error-Effect").equals("unknown")
        ? Duration.ZERO
        : retryAfter(response, request.path());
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

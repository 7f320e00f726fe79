package org.consulkv.protocol.http;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Recognizes the refusals of a rate limit or an overload, and reads the pause that they ask for.
public final class RetryAfter {
  /// Consul sends no `Retry-After`.
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

  /// Longer than any request waits.
  private static final Duration MAX_PAUSE = Duration.ofHours(1);

  /// The routes for health also use status 429 for their result, but without `Retry-After`.
  private static final String HEALTH =
      "/v1/(agent/health/.*|operator/autopilot/(health|state)(\\?.*)?)";

  /// A consistent read of keys has these with status 500.
  private static final String REFUSAL_KINDS = "overloaded|too-many-requests";

  private RetryAfter() {}

  /// Returns the least pause after a refusal, and zero for any other response.
  public static Duration of(String path, int status, UnaryOperator<String> headers) {
    if (status != 429 && status != 500 && status != 503) {
      return Duration.ZERO;
    }
    String header = headers.apply("Retry-After");
    boolean isRefusal =
        status == 429
            ? !header.isEmpty() || !path.matches(HEALTH)
            : !header.isEmpty() && headers.apply(FailureKind.HEADER).matches(REFUSAL_KINDS);
    return isRefusal ? parse(header, Instant.now()) : Duration.ZERO;
  }

  /// The header has seconds or a date.
  private static Duration parse(String text, Instant now) {
    long seconds =
        text.matches("\\d{1,18}")
            ? Long.parseLong(text)
            : date(text).map(end -> now.until(end, ChronoUnit.SECONDS) + 1).orElse(0L);
    return Duration.ofSeconds(
        Math.max(MIN_PAUSE.toSeconds(), Math.min(seconds, MAX_PAUSE.toSeconds())));
  }

  private static Optional<Instant> date(String text) {
    try {
      return Optional.of(
          ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant());
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }
}

package org.consulkv.net;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Reads the header `Retry-After`.
public final class RequestedPause {
  private static final long MAX_SECONDS = 3600;

  private RequestedPause() {}

  /// Returns between a second and an hour, or zero without the header. A date is compared with that
  /// of the response, because the server's clock may differ.
  public static Duration of(UnaryOperator<String> headers, Instant now) {
    String header = headers.apply("Retry-After");
    if (header.isEmpty()) {
      return Duration.ZERO;
    }
    Instant sent = date(headers.apply("Date")).orElse(now);
    long seconds =
        header.matches("\\d{1,18}")
            ? Long.parseLong(header)
            : date(header).map(end -> sent.until(end, ChronoUnit.SECONDS) + 1).orElse(0L);
    return Duration.ofSeconds(Math.clamp(seconds, 1, MAX_SECONDS));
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

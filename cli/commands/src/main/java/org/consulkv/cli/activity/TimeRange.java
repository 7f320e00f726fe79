package org.consulkv.cli.activity;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.process.CommandError;
import org.jspecify.annotations.Nullable;

/// The options `-since` and `-until`.
///
/// @param until null if the range has no end
record TimeRange(Instant since, @Nullable Instant until) {
  private static final Duration DEFAULT_LENGTH = Duration.ofHours(1);
  private static final String TIME_OF_DAY = "\\d{1,2}:\\d\\d(:\\d\\d)?";

  /// A time of day is the latest one that has passed. As the end of a range that has a start, it is
  /// the first one after that, so that `-since=23:50 -until=00:10` has its obvious meaning.
  ///
  /// @param since empty for an hour before the end
  /// @param until empty for no end
  /// @throws CommandError if a text is malformed, or the range is empty
  static TimeRange parse(String since, String until, ZonedDateTime now) {
    if (since.isEmpty()) {
      Instant end = until.isEmpty() ? null : parseTime("until", until, now);
      return new TimeRange((end == null ? now.toInstant() : end).minus(DEFAULT_LENGTH), end);
    }
    Instant start = parseTime("since", since, now);
    if (until.isEmpty()) {
      return new TimeRange(start, null);
    }
    ZonedDateTime latest =
        until.matches(TIME_OF_DAY) ? start.atZone(now.getZone()).plusDays(1) : now;
    Instant end = parseTime("until", until, latest);
    if (end.isBefore(start)) {
      throw new CommandError("Error! -until must be later than -since");
    }
    return new TimeRange(start, end);
  }

  private static Instant parseTime(String option, String text, ZonedDateTime now) {
    try {
      if (text.matches(TIME_OF_DAY)) {
        ZonedDateTime today = now.with(LocalTime.parse(text.indexOf(':') == 1 ? "0" + text : text));
        return (today.isAfter(now) ? today.minusDays(1) : today).toInstant();
      } else if (text.matches("\\d{4}-\\d\\d-\\d\\d")) {
        return LocalDate.parse(text).atStartOfDay(now.getZone()).toInstant();
      } else if (text.matches("\\d{4}-\\d\\d-\\d\\d[T ][\\d:.]+")) {
        return LocalDateTime.parse(text.replace(' ', 'T')).atZone(now.getZone()).toInstant();
      } else if (text.contains(":") || text.startsWith("-")) {
        return OffsetDateTime.parse(text).toInstant();
      }
      return now.toInstant().minus(GoDuration.parse(text));
    } catch (DateTimeException | IllegalArgumentException _) {
      throw new CommandError(
          "Error! Invalid -"
              + option
              + " "
              + Quoting.go(text)
              + ": use an age such as 90m or 48h, or a time such as 03:12, \"2027-01-31 03:12\" or"
              + " 2027-01-31T03:12:00Z");
    }
  }

  boolean endsBefore(Instant time) {
    return until != null && until.isBefore(time);
  }
}

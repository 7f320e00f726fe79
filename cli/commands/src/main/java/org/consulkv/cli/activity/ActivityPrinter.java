package org.consulkv.cli.activity;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.consulkv.cli.command.Color;
import org.consulkv.cli.command.Terminal;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.watch.ActivityPage;
import org.consulkv.watch.ActivityText;

/// Prints rows as lines of a local time and a sentence. Times have a date from the first one on
/// that is not of today.
///
/// Threading: confined to one thread.
final class ActivityPrinter {
  private static final DateTimeFormatter TIME = pattern("HH:mm:ss");
  private static final DateTimeFormatter DATE_AND_TIME = pattern("uuuu-MM-dd HH:mm:ss");
  private static final DateTimeFormatter OFFSET = pattern("'UTC'xxx");

  /// The start of a shorter outage has nearly the time of its row.
  private static final Duration LONG_OUTAGE = Duration.ofSeconds(2);

  private final Terminal terminal;
  private final ZoneId zone;
  private final LocalDate today;
  private boolean showsDates;

  ActivityPrinter(Terminal terminal, ZonedDateTime now) {
    this.terminal = terminal;
    zone = now.getZone();
    today = now.toLocalDate();
  }

  private static DateTimeFormatter pattern(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.ROOT);
  }

  /// Describes the range that the first page covers, and names the time zone.
  String describe(TimeRange range, ActivityPage page) {
    Instant began = page.completeSince().isEmpty() ? null : Instant.parse(page.completeSince());
    Instant until = range.until();
    ZonedDateTime since = range.since().atZone(zone);
    return (until == null ? "since " : "from ")
        + DATE_AND_TIME.format(since)
        + (until == null ? "" : " to " + DATE_AND_TIME.format(until.atZone(zone)))
        + " ("
        + OFFSET.format(since).replace("+00:00", "")
        + ")"
        + (began != null && began.isAfter(range.since()) && !page.hasGap() && !page.hasMore()
            ? "; the log begins at " + DATE_AND_TIME.format(began.atZone(zone))
            : "");
  }

  void print(List<JsonObject> rows) {
    for (int start = 0, end; start < rows.size(); start = end) {
      JsonObject row = rows.get(start);
      end = start + 1;
      while (end < rows.size() && isSameWrite(row, rows.get(end))) {
        end++;
      }
      if (end - start > ActivityText.NAMED_KEYS) {
        terminal.print(time(row) + "  " + ActivityText.ofWrite(rows.subList(start, end)));
      } else {
        rows.subList(start, end).forEach(this::print);
      }
    }
  }

  private static boolean isSameWrite(JsonObject one, JsonObject other) {
    return one.number("Index") == other.number("Index")
        && one.text("Kind").equals(ActivityText.KEY_CHANGE)
        && other.text("Kind").equals(ActivityText.KEY_CHANGE);
  }

  private void print(JsonObject row) {
    if (row.text("Kind").equals(ActivityPage.GAP)) {
      String rest = row.text("Time").isEmpty() ? "" : "; it is complete since " + time(row);
      Color.YELLOW.print("", ActivityText.of(row) + rest, "", terminal);
      return;
    }
    String time = time(row);
    String outage =
        ActivityText.leaderless(row)
            .filter(length -> length.compareTo(LONG_OUTAGE) >= 0)
            .map(length -> " (since " + time(Instant.parse(row.text("Time")).minus(length)) + ")")
            .orElse("");
    String text = ActivityText.of(row, outage);
    boolean isBad = row.isTrue("Failure") || !outage.isEmpty();
    if (isBad) {
      Color.RED.print(time + "  ", text, "", terminal);
    } else {
      terminal.printLines(time + "  " + text);
    }
  }

  private String time(JsonObject row) {
    return time(Instant.parse(row.text("Time")));
  }

  private String time(Instant instant) {
    ZonedDateTime local = instant.atZone(zone);
    showsDates |= !local.toLocalDate().equals(today);
    return (showsDates ? DATE_AND_TIME : TIME).format(local);
  }
}

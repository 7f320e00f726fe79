package org.consulkv.cli.health;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;

/// Formats times and outputs of checks for tables.
public final class HealthText {
  private static final int MAX_CHARS = 160;

  private HealthText() {}

  /// The time that has passed since a time of the API; empty if that is missing.
  public static Optional<Duration> age(String since, Instant now) {
    try {
      return since.isEmpty()
          ? Optional.empty()
          : Optional.of(Duration.between(Instant.parse(since), now));
    } catch (DateTimeParseException e) {
      throw new ClientError("the response has an invalid time: " + oneLine(since));
    }
  }

  /// Such as `40s ago` or `2h ago`; a dash if the time is missing.
  public static String ago(String since, Instant now) {
    return age(since, now).map(age -> rounded(age) + " ago").orElse("-");
  }

  private static String rounded(Duration age) {
    if (age.toDays() >= 2) {
      return age.toDays() + "d";
    }
    if (age.toHours() >= 2) {
      return age.toHours() + "h";
    }
    return age.toMinutes() >= 2 ? age.toMinutes() + "m" : Math.max(0, age.toSeconds()) + "s";
  }

  /// The start of a text, without line breaks or anything else that controls a terminal.
  public static String oneLine(String text) {
    String line = text.replaceAll("[\\p{Cc}\\s]+", " ").strip();
    return line.codePointCount(0, line.length()) <= MAX_CHARS
        ? line
        : line.substring(0, line.offsetByCodePoints(0, MAX_CHARS)) + "...";
  }

  /// Reads a report that only adds notices. It has none if the agent lacks or denies it.
  static List<String> notices(
      Request request, String failure, Function<Response, List<String>> describe) {
    try (Response response = request.sendExpecting(200, 403, 404)) {
      return response.status() == 200 ? describe.apply(response) : List.of();
    } catch (ClientError e) {
      return List.of(failure + ": " + e.text());
    }
  }
}

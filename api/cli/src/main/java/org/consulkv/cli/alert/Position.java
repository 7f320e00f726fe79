package org.consulkv.cli.alert;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.consulkv.cli.json.JsonError;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonReader;
import org.consulkv.cli.json.JsonWriter;
import org.jspecify.annotations.Nullable;

/// The progress of a shared watch, as its key `position` stores it in JSON.
///
/// @param after the ID up to which all rows are delivered
/// @param gap a notice that is not delivered yet; null for none
/// @param gapSince the `CompleteSince` of the last eviction that was reported
/// @param tested the ID of the last test alert that was delivered; 0 for none
/// @param error null if no delivery has failed yet
record Position(
    long after, @Nullable Gap gap, String gapSince, long tested, @Nullable Failure error) {
  record Gap(long id, String reason) {}

  /// @param time of the first failure with this text, in RFC 3339 format
  /// @param lasts whether no delivery has succeeded since
  record Failure(String text, String time, boolean lasts) {}

  static Position at(long after, long tested) {
    return new Position(after, null, "", tested, null);
  }

  /// Returns null for a value that is no position.
  static @Nullable Position parse(String value) {
    try {
      if (!(JsonReader.read(value.getBytes(StandardCharsets.UTF_8)) instanceof JsonObject json)
          || !json.has("After")
          || json.number("After") < 0) {
        return null;
      }
      JsonObject gap = json.object("Gap");
      JsonObject error = json.object("LastError");
      return new Position(
          json.number("After"),
          json.has("Gap") ? new Gap(gap.number("ID"), gap.text("Reason")) : null,
          json.text("GapSince"),
          json.number("Tested"),
          json.has("LastError")
              ? new Failure(error.text("Text"), error.text("Time"), error.isTrue("Lasts"))
              : null);
    } catch (JsonError _) {
      return null;
    }
  }

  String json() {
    JsonObject json =
        new JsonObject().put("After", after).put("GapSince", gapSince).put("Tested", tested);
    if (gap != null) {
      JsonObject _ =
          json.put("Gap", new JsonObject().put("ID", gap.id()).put("Reason", gap.reason()));
    }
    if (error != null) {
      JsonObject _ =
          json.put(
              "LastError",
              new JsonObject()
                  .put("Text", error.text())
                  .put("Time", error.time())
                  .put("Lasts", error.lasts()));
    }
    return JsonWriter.compact(json);
  }

  /// Skips to another ID. An earlier notice that still waits covers this gap too.
  Position afterGap(long id, Gap notice) {
    return new Position(id, gap == null ? notice : gap, gapSince, tested, error);
  }

  /// The position after a delivery that has included the waiting notices.
  Position delivered(long next, String completeSince, long test) {
    Failure ended = error == null ? null : new Failure(error.text(), error.time(), false);
    return new Position(next, null, completeSince, test, ended);
  }

  Position failed(String text, Instant now) {
    return error != null && error.lasts() && error.text().equals(text)
        ? this
        : new Position(
            after,
            gap,
            gapSince,
            tested,
            new Failure(text, now.truncatedTo(ChronoUnit.MILLIS).toString(), true));
  }
}

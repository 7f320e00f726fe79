package org.consulkv.alert;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Stream;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.watch.Delivery;
import org.jspecify.annotations.Nullable;

/// The progress of a shared watch, as its key `position` stores it in JSON.
///
/// @param after the ID up to which all rows are delivered
/// @param gap a notice that is not delivered yet; null for none
/// @param isInGap whether an eviction was reported, and the watch has not got past it yet
/// @param restore the ID of the last restore that is accounted for; 0 for none
/// @param tested the ID of the last test alert that was delivered; 0 for none
/// @param error null if no delivery has failed yet
/// @param delivery lets the next sender continue with the same message and pause
public record AlertProgress(
    long after,
    @Nullable Gap gap,
    boolean isInGap,
    long restore,
    long tested,
    @Nullable Failure error,
    Delivery delivery) {
  private static final int MAX_COUNT = 1 << 30;
  private static final int MAX_PAUSE_SECONDS = 3600;

  public record Gap(long id, String reason) {}

  /// @param time of the first failure with this text, in RFC 3339 format
  /// @param lasts whether no delivery has succeeded since
  public record Failure(String text, String time, boolean lasts) {}

  static AlertProgress at(long after, long restore, long tested) {
    return new AlertProgress(after, null, false, restore, tested, null, Delivery.START);
  }

  /// Returns null for a value that is no position.
  static @Nullable AlertProgress parse(String value) {
    try {
      if (!(JsonReader.read(value.getBytes(StandardCharsets.UTF_8)) instanceof JsonObject json)
          || json.number("After") <= 0) {
        return null;
      }
      JsonObject gap = json.object("Gap");
      JsonObject error = json.object("LastError");
      return new AlertProgress(
          json.number("After"),
          json.has("Gap") ? new Gap(gap.number("ID"), gap.text("Reason")) : null,
          json.isTrue("InGap"),
          json.number("Restore"),
          json.number("Tested"),
          json.has("LastError")
              ? new Failure(error.text("Text"), error.text("Time"), error.isTrue("Lasts"))
              : null,
          delivery(json.object("Delivery")));
    } catch (JsonError _) {
      return null;
    }
  }

  /// The key may have been written by hand.
  private static Delivery delivery(JsonObject json) {
    return Stream.of(Delivery.State.values())
        .filter(state -> state.name().equals(json.text("State")))
        .findFirst()
        .map(state ->
            new Delivery(
                state,
                json.number("Row"),
                Math.clamp(json.number("Limit"), 1, Delivery.MAX_ROWS),
                Math.clamp(json.number("Refusals"), 0, MAX_COUNT),
                Math.clamp(json.number("Failures"), 0, MAX_COUNT),
                Duration.ofSeconds(Math.clamp(json.number("PauseSeconds"), 0, MAX_PAUSE_SECONDS)),
                json.isTrue("Throttled")))
        .orElse(Delivery.START);
  }

  String json() {
    JsonObject json =
        new JsonObject()
            .put("After", after)
            .put("InGap", isInGap)
            .put("Restore", restore)
            .put("Tested", tested);
    if (gap != null) {
      json.put("Gap", new JsonObject().put("ID", gap.id()).put("Reason", gap.reason()));
    }
    if (error != null) {
      JsonObject failure = new JsonObject().put("Text", error.text()).put("Time", error.time());
      json.put("LastError", failure.put("Lasts", error.lasts()));
    }
    if (!delivery.equals(Delivery.START)) {
      json.put(
          "Delivery",
          new JsonObject()
              .put("State", delivery.state().name())
              .put("Row", delivery.row())
              .put("Limit", delivery.limit())
              .put("Refusals", delivery.refusals())
              .put("Failures", delivery.failures())
              .put("PauseSeconds", delivery.pause().toSeconds())
              .put("Throttled", delivery.isThrottled()));
    }
    return JsonWriter.compact(json);
  }

  /// Skips to another ID. An earlier notice that still waits covers this gap too.
  AlertProgress afterGap(long id, long lastRestore, Gap notice) {
    return new AlertProgress(
        id, gap == null ? notice : gap, isInGap, lastRestore, tested, error, delivery);
  }

  /// The position after some rows, and the notice of a gap before them.
  AlertProgress passed(long next, boolean hasGap, long test) {
    return new AlertProgress(next, null, hasGap, restore, test, error, delivery);
  }

  AlertProgress with(Delivery next) {
    return new AlertProgress(after, gap, isInGap, restore, tested, error, next);
  }

  AlertProgress succeeded() {
    Failure ended = error == null ? null : new Failure(error.text(), error.time(), false);
    return new AlertProgress(after, gap, isInGap, restore, tested, ended, delivery);
  }

  AlertProgress failed(String text, Instant now) {
    if (error != null && error.lasts() && error.text().equals(text)) {
      return this;
    }
    var failure = new Failure(text, now.truncatedTo(ChronoUnit.MILLIS).toString(), true);
    return new AlertProgress(after, gap, isInGap, restore, tested, failure, delivery);
  }
}

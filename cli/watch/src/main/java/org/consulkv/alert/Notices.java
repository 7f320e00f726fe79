package org.consulkv.alert;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.consulkv.protocol.json.JsonNumber;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.watch.ActivityPage;
import org.consulkv.watch.ActivityText;

/// The messages of a shared watch that are not in the activity log. They have the fields of a row,
/// and a negative ID.
public final class Notices {
  private Notices() {}

  /// The source of unique IDs.
  public static long micros(Instant time) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, time);
  }

  static JsonObject gap(long id, String reason, Instant now) {
    return notice(ActivityPage.GAP, id, now).put("Reason", reason);
  }

  static JsonObject test(long id, AlertWatch.Settings watch, Instant now) {
    return notice(ActivityText.TEST, id, now)
        .put("Node", watch.node())
        .put("To", watch.name())
        .put("Failure", false);
  }

  static JsonObject noLeader(String node, Instant since) {
    return notice(ActivityText.NO_LEADER, -micros(since), since).put("Node", node);
  }

  private static JsonObject notice(String kind, long id, Instant time) {
    return ActivityPage.row(kind, 0, time.truncatedTo(ChronoUnit.MILLIS).toString())
        .put("ID", JsonNumber.signed(id))
        .put("Failure", true);
  }
}

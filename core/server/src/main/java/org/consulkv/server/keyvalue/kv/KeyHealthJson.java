package org.consulkv.server.keyvalue.kv;

import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.OMIT_NULL;
import static org.consulkv.server.format.json.JsonTypes.DOCUMENT;
import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TIME;

import org.consulkv.base.binary.Bytes;
import org.consulkv.net.Ascii;
import org.consulkv.server.discovery.catalog.StatusHistoryJson;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.catalog.StatusHistory.StatusChange;
import org.consulkv.state.health.KeyHealth.CheckState;
import org.consulkv.state.health.KeyHealth.Role;
import org.consulkv.state.health.KeyHealthReport;
import org.consulkv.state.health.KeyHealthReport.CheckReport;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.Key;
import org.jspecify.annotations.Nullable;

/// The JSON of the health of keys.
public final class KeyHealthJson {
  /// The length of an object without its texts, approximately.
  private static final int OBJECT_BYTES = 192;

  /// An element of `GET /v1/kv-health`.
  public record KeyReport(Key key, KeyHealthReport health) {}

  public static final JsonMapping<CheckReport> CHECK =
      JsonMapping.of(CheckReport.class)
          .computed("Role", TEXT, check -> Ascii.lower(check.state().role().name()))
          .field("Node", "state.node")
          .field("CheckID", "state.id")
          .field("Type")
          .field("Target", OMIT_EMPTY)
          .computed("ProbeFrom", TEXT, KeyHealthJson::probeFrom, OMIT_EMPTY)
          .field("Definition", DOCUMENT.from(Bytes::toUtf8), OMIT_EMPTY)
          .computed("Status", TEXT, check -> check.state().status())
          .computed("Missing", FLAG, check -> isMissing(check.state()))
          .field("Output")
          .include("state.history", StatusHistoryJson.HISTORY);

  /// A check in `?details` and in filters.
  static final JsonMapping<CheckReport> BRIEF_CHECK = CHECK.without("Definition", "Changes");

  /// The field `Health` of an entry.
  public static final JsonMapping<KeyHealthReport> BRIEF =
      JsonMapping.of(KeyHealthReport.class)
          .field("Status")
          .field("Starting", OMIT_EMPTY)
          .computed("Since", TIME, it -> StatusHistoryJson.time(it.sinceMillis()), OMIT_NULL)
          .field("DeleteAfter", OMIT_EMPTY)
          .field("Checks", BRIEF_CHECK.list())
          .field("Filtered", OMIT_EMPTY);

  public static final JsonMapping<KeyReport> KEY_REPORT =
      JsonMapping.of(KeyReport.class)
          .computed("Key", KvJson.KEY_TYPE, it -> it.key().encoded().shared())
          .include("health", BRIEF.change("Checks", CHECK.list()));

  private KeyHealthJson() {}

  private static String probeFrom(CheckReport check) {
    boolean isOwnProbe = check.state().role() == Role.OWN && !check.isOwnTtl();
    return isOwnProbe && check.state().node().equals(OwnCheck.SERVERS) ? "servers" : "";
  }

  /// A key's own check exists even before its first result.
  private static boolean isMissing(CheckState check) {
    return check.missing() && check.role() != Role.OWN;
  }

  /// Estimates the length of [#BRIEF]; 0 for null.
  public static long briefBytes(@Nullable KeyHealthReport health) {
    if (health == null) {
      return 0;
    }
    long bytes = OBJECT_BYTES;
    for (CheckReport check : health.checks()) {
      bytes += OBJECT_BYTES + check.target().length() + check.output().length();
      bytes += check.state().node().length() + check.state().id().length();
    }
    return bytes;
  }

  /// Estimates the length of [#KEY_REPORT].
  public static long bytes(KeyReport report) {
    long bytes = report.key().encoded().length() + briefBytes(report.health());
    for (CheckReport check : report.health().checks()) {
      bytes += check.definition().length();
      for (StatusChange change : check.state().history().changes()) {
        bytes += OBJECT_BYTES / 2 + change.output().length();
      }
    }
    return bytes;
  }
}

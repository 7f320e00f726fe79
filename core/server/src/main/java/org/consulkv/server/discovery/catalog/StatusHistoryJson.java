package org.consulkv.server.discovery.catalog;

import static org.consulkv.server.format.json.FieldOption.NO_FILTER;
import static org.consulkv.server.format.json.FieldOption.OMIT_NULL;
import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TIME;

import java.time.Instant;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.catalog.StatusHistory;
import org.consulkv.state.catalog.StatusHistory.StatusChange;
import org.jspecify.annotations.Nullable;

/// The JSON of the changes of a check's status, for checks of nodes, services and keys.
public final class StatusHistoryJson {
  public static final JsonMapping<StatusChange> CHANGE =
      JsonMapping.of(StatusChange.class)
          .computed("Time", TIME, change -> time(change.timeMillis()), OMIT_NULL, NO_FILTER)
          .field("Status")
          .computed("Output", TEXT, change -> StatusHistory.withoutSecrets(change.output()));

  /// Fields to include in the object of a check.
  public static final JsonMapping<StatusHistory> HISTORY =
      JsonMapping.of(StatusHistory.class)
          .computed("Since", TIME, history -> time(history.sinceMillis()), OMIT_NULL, NO_FILTER)
          .field("ChangeCount", "count")
          .computed("Flapping", FLAG, StatusHistory::isFlapping)
          .field("Changes", CHANGE.list());

  private StatusHistoryJson() {}

  /// Converts a logged time; null if it is unknown.
  public static @Nullable Instant time(long millis) {
    return millis == 0 ? null : Instant.ofEpochMilli(millis);
  }
}

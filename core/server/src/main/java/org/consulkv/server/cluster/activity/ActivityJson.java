package org.consulkv.server.cluster.activity;

import static org.consulkv.server.format.json.FieldOption.NO_FILTER;
import static org.consulkv.server.format.json.FieldOption.OMIT_NULL;
import static org.consulkv.server.format.json.JsonTypes.DURATION;
import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TIME;

import java.time.Duration;
import java.time.Instant;
import org.consulkv.net.Ascii;
import org.consulkv.server.discovery.catalog.StatusHistoryJson;
import org.consulkv.server.format.filter.Selectors;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.activity.Activity;
import org.jspecify.annotations.Nullable;

/// The JSON of the activity log (docs/reference/activity.md).
public final class ActivityJson {
  public static final JsonMapping<Activity> ROW =
      JsonMapping.of(Activity.class)
          .field("ID", "id")
          .field("Index")
          .computed("Time", TIME, row -> Instant.ofEpochMilli(row.timeMillis()), NO_FILTER)
          .computed("Kind", TEXT, row -> Ascii.lower(row.transition().subject().kind().name()))
          .field("Node", "transition.subject.node")
          .field("ServiceName", "transition.subject.service")
          .field("ServiceID", "transition.subject.serviceId")
          .field("CheckID", "transition.subject.checkId")
          .computed("Key", TEXT, row -> row.transition().subject().key().toUtf8())
          .field("From", "transition.from")
          .field("To", "transition.to")
          .field("Failure", "transition.isFailure")
          .field("Reason", "transition.reason")
          .computed("Leaderless", DURATION, ActivityJson::leaderless, OMIT_NULL, NO_FILTER);

  public static final JsonMapping<ActivityPage> PAGE =
      JsonMapping.of(ActivityPage.class)
          .field("Rows", ROW.list())
          .field("Next")
          .field("More", "hasMore")
          .field("Gap", "hasGap")
          .computed(
              "CompleteSince",
              TIME,
              it -> StatusHistoryJson.time(it.completeSinceMillis()),
              OMIT_NULL);

  public static final Selectors<Activity> SELECTORS = Selectors.of(ROW);

  private ActivityJson() {}

  private static @Nullable Duration leaderless(Activity row) {
    long millis = row.transition().leaderlessMillis();
    return millis == 0 ? null : Duration.ofMillis(millis);
  }
}

package org.consulkv.server.cluster.activity;

import java.util.List;
import org.consulkv.state.activity.Activity;

/// A part of the activity log.
///
/// @param rows the oldest first
/// @param next the id after which a reader continues; it also covers rows that were not selected
/// @param hasMore whether the limit has left out rows
/// @param hasGap whether rows in the requested range may have been dropped
/// @param completeSinceMillis no row with a later time was dropped; 0 while the log is unused
public record ActivityPage(
    List<Activity> rows, long next, boolean hasMore, boolean hasGap, long completeSinceMillis) {
  public ActivityPage {
    rows = List.copyOf(rows);
  }

  /// The approximate length of its JSON.
  public long expectedBytes() {
    return 128 + rows.stream().mapToLong(row -> Activity.bytesOf(row.transition())).sum();
  }
}

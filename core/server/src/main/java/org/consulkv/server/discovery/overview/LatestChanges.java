package org.consulkv.server.discovery.overview;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.discovery.catalog.CatalogPermissions;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.catalog.StatusHistory.StatusChange;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The latest recorded changes of all checks that a caller may read. A check that starts as passing
/// has not changed, and changes without a time are left out.
///
/// @param changes the latest first
/// @param truncated whether there are more than [#LIMIT]
record LatestChanges(List<Change> changes, boolean truncated) {
  static final int LIMIT = 500;

  /// The number of indexes in the first look back.
  private static final int FIRST_SPAN = 1024;

  private static final int SPAN_GROWTH = 8;

  private static final Comparator<Change> OLDEST_FIRST =
      Comparator.<Change>comparingLong(change -> change.to().timeMillis())
          .thenComparingLong(Change::number);

  /// @param number counts the changes of the check, and orders those of the same millisecond
  /// @param from null if `to` is the oldest change that is recorded
  record Change(Check check, long number, @Nullable StatusChange from, StatusChange to) {}

  /// Looks ever further back in the log until it has enough, so that it visits no older rows.
  static LatestChanges of(Snapshot state, Authorizer caller) {
    // Keeps one more than the limit, which shows that there are more.
    PriorityQueue<Change> latest = new PriorityQueue<>(OLDEST_FIRST);
    long until = state.lastIndexUnder(CheckHistory.ID, Bytes.EMPTY);
    int checks = 0;
    for (long span = FIRST_SPAN; until >= 0 && checks <= LIMIT; span *= SPAN_GROWTH) {
      long after = until - span;
      TreeScan<CheckHistory> rows = state.rows(CheckHistory.TABLE);
      for (CheckHistory row; (row = rows.nextChangedAfter(after)) != null; ) {
        if (row.index() > after && row.index() <= until && offer(latest, state, caller, row)) {
          checks++;
        }
      }
      until = after;
    }
    return new LatestChanges(
        latest.stream().sorted(OLDEST_FIRST.reversed()).limit(LIMIT).toList(),
        latest.size() > LIMIT);
  }

  /// Returns whether the row has a change to show.
  private static boolean offer(
      PriorityQueue<Change> latest, Snapshot state, Authorizer caller, CheckHistory row) {
    if (row.history().count() <= 1 && row.history().status().equals(Check.PASSING)) {
      return false;
    }
    Optional<Check> check =
        state
            .first(CatalogTables.CHECK_ID, new NodeScopedId(row.node(), row.id()), WatchSet.NONE)
            .filter(found -> CatalogPermissions.mayRead(caller, found));
    check.ifPresent(found -> offer(latest, found, row));
    return check.isPresent() && row.history().sinceMillis() != 0;
  }

  private static void offer(PriorityQueue<Change> latest, Check check, CheckHistory row) {
    List<StatusChange> changes = row.history().changes();
    for (int at = 0; at < changes.size(); at++) {
      StatusChange to = changes.get(at);
      long number = row.history().count() - at;
      if (to.timeMillis() != 0 && (number > 1 || !to.status().equals(Check.PASSING))) {
        latest.add(
            new Change(check, number, at + 1 < changes.size() ? changes.get(at + 1) : null, to));
        if (latest.size() > LIMIT + 1) {
          latest.remove();
        }
      }
    }
  }
}

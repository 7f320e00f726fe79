package org.consulkv.server.cluster.activity;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.keyvalue.kv.KvPermissions;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.activity.ActivityStatus.Mark;
import org.consulkv.state.radix.WatchSet;

/// Reads a page of the rows that the caller may see. The selection is applied to what it sees of
/// them, so a filter reveals nothing that is hidden.
///
/// @param isPoll whether the index is [#NO_NEWS] until the page has a row or a gap. A blocking
///   query then does not end for rows that it does not select
public record ActivityRead(ActivitySelection selection, Range range, boolean isPoll)
    implements Read<ActivityPage> {
  /// The index for which a poll waits.
  public static final long NO_NEWS = 1;

  /// A poll that has passed more rows ends, so that the next one does not read them again, and does
  /// not take their eviction for a gap.
  private static final int MAX_SKIPPED_ROWS = 100;

  /// The rows between two ids, without these.
  ///
  /// @param isLatest whether the limit keeps the latest rows, and not the earliest
  public record Range(long after, long before, int limit, boolean isLatest) {}

  @Override
  public Permission permission(Context context) {
    return Permission.NONE;
  }

  @Override
  public ResultFilter<ActivityPage> filter() {
    return ResultFilter.whileReading(caller -> ActivityVisibility.seesAll(caller, Access.LIST));
  }

  @Override
  public boolean readsPast() {
    return true;
  }

  @Override
  public boolean continuesIn(Snapshot snapshot) {
    return ActivityStatus.of(snapshot.lastExact(), WatchSet.NONE).hasIssued(range.after);
  }

  @Override
  public Indexed<ActivityPage> evaluate(ReadContext context) {
    Snapshot state = context.snapshot();
    ActivityStatus status = ActivityStatus.of(state, context.watches());
    requireEnabled(status);
    if (!ActivityVisibility.seesAll(context.authorizer(), KvPermissions.toSeeNames(context))) {
      context.reportHidden(); // depends on the rules alone, so it reveals no row
    }
    boolean isForeign = !status.hasIssued(range.after);
    long after = isForeign ? 0 : range.after;

    var rows = new ArrayDeque<Activity>();
    boolean hasMore = collect(context, after, rows);
    long next = Math.max(after, Math.min(status.last().id(), range.before - 1));
    if (hasMore && range.isLatest) {
      after = rows.getFirst().id();
    } else if (hasMore) {
      next = rows.getLast().id();
    }
    Mark dropped = status.dropped();
    boolean hasGap =
        isForeign || (dropped.id() > after && dropped.timeMillis() >= selection.sinceMillis());
    return state.indexed(
        isPoll && rows.isEmpty() && !hasGap && next - after <= MAX_SKIPPED_ROWS
            ? NO_NEWS
            : Math.max(status.index(), isPoll ? NO_NEWS + 1 : 0),
        new ActivityPage(List.copyOf(rows), next, hasMore, hasGap, dropped.timeMillis()));
  }

  /// Returns whether the limit has left out rows.
  private boolean collect(ReadContext context, long after, ArrayDeque<Activity> page) {
    Predicate<Activity> isSelected = selection.in(context);
    if (ActivityVisibility.seesNothing(context.authorizer())) {
      return false;
    }
    Access toSeeNames = KvPermissions.toSeeNames(context);
    boolean hasMore = false;
    Iterator<Activity> rows = Activity.after(context.snapshot(), after, context.watches());
    while (rows.hasNext() && (range.isLatest || !hasMore)) {
      Activity stored =
          ActivityVisibility.withoutFormerValue(
              context.pastAccess(), context.snapshot().lastExact(), rows.next());
      Activity row =
          ActivityVisibility.restrict(
              context.authorizer(), stored, selection.names(stored) ? Access.READ : toSeeNames);
      if (row == null || row.id() >= range.before || !isSelected.test(row)) {
        continue;
      }
      page.add(row);
      if (page.size() > range.limit) {
        hasMore = true;
        var _ = range.isLatest ? page.removeFirst() : page.removeLast();
      }
    }
    return hasMore;
  }

  private static void requireEnabled(ActivityStatus status) {
    if (!status.retention().isEnabled()) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          ErrorKind.DISABLED,
          "The activity log is disabled: set activity.enabled on the servers");
    }
  }
}

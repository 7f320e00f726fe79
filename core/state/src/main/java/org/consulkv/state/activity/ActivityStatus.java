package org.consulkv.state.activity;

import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.radix.WatchSet;

/// The settings and totals of the activity log. The only row of its table changes with every change
/// of the log.
///
/// @param servers the last that were recorded
/// @param last the latest row
/// @param dropped the greatest id and time of all rows that were dropped, so the log is complete
///   after it. At first it has the id 0 and the time at which the log began
/// @param priorityBytes the memory of the rows with priority
/// @param ordinaryBytes that of the others
/// @param interval the first row of the interval that [ActivityLog] is in
/// @param intervalBytes the memory of the rows that have got priority in that interval
/// @param startId the id before the first row; see [ActivityLog]
public record ActivityStatus(
    ActivityRetention retention,
    Servers servers,
    Mark last,
    Mark dropped,
    long priorityBytes,
    long ordinaryBytes,
    Mark interval,
    long intervalBytes,
    long index,
    long startId) {
  private static final ActivityStatus UNUSED =
      new ActivityStatus(
          ActivityRetention.DEFAULT, Servers.NONE, Mark.NONE, Mark.NONE, 0, 0, Mark.NONE, 0, 0, 0);

  private static final Index<ActivityStatus, Bytes> SINGLETON =
      Index.unique("only", _ -> Bytes.EMPTY, bytes -> bytes);

  public static final Table<ActivityStatus> TABLE =
      Table.of(39, ActivityCodec.ACTIVITY_STATUS, ActivityStatus::index, SINGLETON)
          .withRowBytes(row -> 256 + row.servers.leader().length() + row.servers.voters().length());

  /// The id and time of a row.
  public record Mark(long id, long timeMillis) {
    static final Mark NONE = new Mark(0, 0);
  }

  /// Returns the defaults, with the index 0, while the log has not been used.
  public static ActivityStatus of(StateView view, WatchSet watches) {
    return view.first(SINGLETON, Bytes.EMPTY, watches).orElse(UNUSED);
  }

  /// Whether a reader can have got this position from this log: an id, or 0 for the start.
  public boolean hasIssued(long id) {
    return id == 0 || (startId <= id && id <= last.id());
  }
}

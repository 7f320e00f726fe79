package org.consulkv.state.activity;

import java.util.Comparator;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// A row of the activity log.
///
/// @param id counts the rows of the cluster from [ActivityStatus#startId], also across restores
/// @param timeMillis the leader's wall-clock time, since 1970. It decreases if the next leader's
///   clock is behind
/// @param isPriority whether it is in the part that a flood cannot evict; see [ActivityLog]
public record Activity(
    long id, long index, long timeMillis, boolean isPriority, Transition transition) {
  /// The objects of a row and its place in the tree.
  private static final int OVERHEAD_BYTES = 320;

  private static final Bytes PRIORITY = Bytes.utf8("p");
  private static final Bytes ORDINARY = Bytes.utf8("o");

  /// Each of the two parts, with the oldest row first.
  private static final Index<Activity, Bytes> POSITION =
      Index.unique("position", row -> position(row.isPriority, row.id), bytes -> bytes);

  public static final Table<Activity> TABLE =
      Table.of(38, ActivityCodec.ACTIVITY, Activity::index, POSITION)
          .withRowBytes(row -> bytesOf(row.transition));

  /// The memory that counts against [ActivityRetention#maxBytes]. It decides what is dropped, so
  /// another formula needs a new state version.
  public static int bytesOf(Transition change) {
    Subject subject = change.subject();
    return OVERHEAD_BYTES
        + subject.node().length()
        + subject.service().length()
        + subject.serviceId().length()
        + subject.checkId().length()
        + subject.key().length()
        + change.from().length()
        + change.to().length()
        + 2 * change.reason().length();
  }

  /// Returns the rows with a greater id, in the order of their ids. Any change fires the watches.
  public static Iterator<Activity> after(StateView view, long id, WatchSet watches) {
    var _ = view.everything(POSITION, watches);
    return new Merged(from(view, true, id + 1), from(view, false, id + 1));
  }

  /// The row that expires first.
  public static Optional<Activity> oldest(StateView view) {
    return Stream.concat(oldest(view, true).stream(), oldest(view, false).stream())
        .min(Comparator.comparingLong(Activity::timeMillis));
  }

  static Optional<Activity> oldest(StateView view, boolean isPriority) {
    return view.least(POSITION, part(isPriority));
  }

  /// The rows of one part, from an id on.
  static TreeScan<Activity> from(StateView view, boolean isPriority, long id) {
    TreeScan<Activity> rows = view.prefix(POSITION, part(isPriority), WatchSet.NONE);
    rows.skipTo(position(isPriority, id));
    return rows;
  }

  private static Bytes part(boolean isPriority) {
    return isPriority ? PRIORITY : ORDINARY;
  }

  private static Bytes position(boolean isPriority, long id) {
    return part(isPriority).concat(Index.sequenceKey(id));
  }

  /// Threading: confined to one thread.
  private static final class Merged implements Iterator<Activity> {
    private final TreeScan<Activity> first;
    private final TreeScan<Activity> second;
    private @Nullable Activity ofFirst;
    private @Nullable Activity ofSecond;

    Merged(TreeScan<Activity> first, TreeScan<Activity> second) {
      this.first = first;
      this.second = second;
      ofFirst = first.next();
      ofSecond = second.next();
    }

    @Override
    public boolean hasNext() {
      return ofFirst != null || ofSecond != null;
    }

    @Override
    public Activity next() {
      Activity row = ofFirst;
      if (row != null && (ofSecond == null || row.id < ofSecond.id)) {
        ofFirst = first.next();
        return row;
      }
      row = ofSecond;
      if (row == null) {
        throw new NoSuchElementException();
      }
      ofSecond = second.next();
      return row;
    }
  }
}

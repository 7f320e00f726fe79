package org.consulkv.state;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.radix.ChangeSignal;
import org.consulkv.state.radix.WatchSet;

/// The rows that a command may change while it is applied in the background (ADR 0686). A snapshot
/// with a reservation is _provisional_: these rows may be outdated in it, and all others are exact.
///
/// Threading: thread-safe.
public final class Reservation {
  private final Snapshot before;
  private final Bytes prefix;
  private final List<Table<?>> byPrefix;
  private final List<Table<?>> entire;
  private final ChangeSignal end = new ChangeSignal();

  /// A query has tried to read a reserved row from a [guarded][Snapshot#guarded] snapshot.
  public static final class Conflict extends RuntimeException {
    private final transient Reservation reservation;

    private Conflict(Reservation reservation) {
      super("the rows are reserved", null, false, false);
      this.reservation = reservation;
    }

    public Reservation reservation() {
      return reservation;
    }
  }

  /// @param before the state to which the command is applied
  /// @param byPrefix tables in which the command changes only primary keys with the prefix
  /// @param entire tables in which it may change any row
  public Reservation(
      Snapshot before, Bytes prefix, List<Table<?>> byPrefix, List<Table<?>> entire) {
    this.before = before;
    this.prefix = prefix;
    this.byPrefix = List.copyOf(byPrefix);
    this.entire = List.copyOf(entire);
  }

  /// The index of the command.
  public long index() {
    return before.index() + 1;
  }

  /// The last exact state. Do not watch its rows, because later commands may have replaced them.
  public Snapshot before() {
    return before;
  }

  /// Whether a key with this prefix may be reserved.
  public boolean overlaps(Bytes start) {
    return start.startsWith(prefix) || prefix.startsWith(start);
  }

  /// Adds a watch that fires when the result of the command is visible.
  public void watchEnd(WatchSet watches) {
    watches.add(end);
  }

  boolean contains(Table<?> table, Bytes primaryKey) {
    return byPrefix.contains(table) ? primaryKey.startsWith(prefix) : entire.contains(table);
  }

  void end() {
    end.signal();
  }

  /// @param isPrefix whether all rows that start with the key are read
  /// @throws Conflict if one of them may be reserved
  void requireFree(Index<?, ?> index, Bytes key, boolean isPrefix) {
    boolean reserved =
        byPrefix.contains(index.table())
            ? index.position() > 0 || (isPrefix ? overlaps(key) : key.startsWith(prefix))
            : entire.contains(index.table());
    if (reserved) {
      throw new Conflict(this);
    }
  }
}

package org.consulkv.state;

import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.radix.RadixTree;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The input of queries: a snapshot, or the state as a transaction has changed it so far.
public abstract sealed class StateView permits Snapshot, Transaction {
  private final Schema schema;
  private final RowMeter meter;

  /// Null unless reading its rows fails.
  private final @Nullable Reservation guard;

  StateView(Schema schema, RowMeter meter, @Nullable Reservation guard) {
    this.guard = guard;
    this.schema = schema;
    this.meter = meter;
  }

  public final Schema schema() {
    return schema;
  }

  /// Counts additional work in units of rows, for queries whose work exceeds the rows that they
  /// read.
  ///
  /// @throws RowMeter.Exceeded if this view is [metered][Snapshot#metered], and the limit exceeded
  public final void visit(long rows) {
    meter.add(rows);
  }

  /// As [#visit], for a query that keeps a copy of a key, which may be very long.
  public final void visitCopy(Bytes copied) {
    meter.add(copied.length() / RowMeter.ROW_BYTES);
  }

  /// The index of the last applied command; 1 before the first. In a transaction, that of the
  /// command which is being applied.
  public abstract long index();

  /// The [StateVersion], which decides how commands are applied.
  public abstract int version();

  /// The index of the last restore; 1 if there was none. A lower index that a client has seen may
  /// be from before the restore and no longer refers to this state.
  public abstract long restoreIndex();

  /// The index of the last change to the table; 0 if there was none.
  public abstract long lastIndex(Table<?> table);

  /// The rows as they are now, for any thread to read later. Nothing is copied.
  public abstract Snapshot frozen();

  /// Null unless this state is provisional.
  public abstract @Nullable Reservation reservation();

  abstract <T> RadixTree<T> tree(Index<T, ?> index);

  final RowMeter meter() {
    return meter;
  }

  final @Nullable Reservation guard() {
    return guard;
  }

  /// Fails now if reading the rows with this prefix would fail later.
  ///
  /// @throws Reservation.Conflict if this view is [guarded][Snapshot#guarded] and one is reserved
  public final void requireFree(Index<?, ?> index, Bytes prefix) {
    if (guard != null) {
      guard.requireFree(index, prefix, true);
    }
  }

  private <T> RadixTree<T> treeFor(Index<T, ?> index, Bytes prefix) {
    requireFree(index, prefix);
    return tree(index);
  }

  /// The row with this key in a unique index.
  public final <T, K> Optional<T> first(Index<T, K> index, K key, WatchSet watches) {
    meter.add(1);
    Bytes encoded = index.encode(key);
    if (guard != null) {
      guard.requireFree(index, encoded, false);
    }
    return Optional.ofNullable(tree(index).get(encoded, watches));
  }

  /// All rows that have this key, in the order of their primary keys.
  public final <T, K> TreeScan<T> all(Index<T, K> index, K key, WatchSet watches) {
    return prefix(index, index.encode(key), watches);
  }

  /// All rows whose encoded key starts with these bytes, in order.
  public final <T> TreeScan<T> prefix(Index<T, ?> index, Bytes prefix, WatchSet watches) {
    return treeFor(index, prefix).scan(prefix, watches).countedBy(meter);
  }

  /// The first row whose encoded key starts with these bytes. It is not watched.
  public final <T> Optional<T> least(Index<T, ?> index, Bytes prefix) {
    return Optional.ofNullable(treeFor(index, prefix).least(prefix));
  }

  /// Watches more than a prefix: fires at every change below the deepest tree node whose path is a
  /// prefix of these bytes. That includes changes to keys that do not start with them.
  public final <T> void watchSurroundings(Index<T, ?> index, Bytes prefix, WatchSet watches) {
    tree(index).watchSurroundings(prefix, watches);
  }

  /// All rows of a table, in the order of their primary keys.
  public final <T> TreeScan<T> rows(Table<T> table) {
    return everything(table.indexes().getFirst(), WatchSet.NONE);
  }

  /// All rows, in the order of the index.
  public final <T> TreeScan<T> everything(Index<T, ?> index, WatchSet watches) {
    return prefix(index, Bytes.EMPTY, watches);
  }

  /// The greatest index of the rows whose encoded key starts with these bytes, without visiting
  /// them; 0 if there are none. Exact only if rows are removed in the order of their indexes.
  public final <T> long lastIndexUnder(Index<T, ?> index, Bytes prefix) {
    return treeFor(index, prefix).lastIndexUnder(prefix);
  }

  /// Returns a result with its index, which is never less than 1.
  public final <R> Indexed<R> indexed(long index, R value) {
    return new Indexed<>(Math.max(index, 1), value);
  }
}

package org.consulkv.state;

import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.radix.RadixTree;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// The input of queries: a snapshot, or the state as a transaction has changed it so far.
public abstract sealed class StateView permits Snapshot, Transaction {
  private final Schema schema;
  private final RowMeter meter;

  StateView(Schema schema, RowMeter meter) {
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

  abstract <T> RadixTree<T> tree(Index<T, ?> index);

  /// The row with this key in a unique index.
  public final <T, K> Optional<T> first(Index<T, K> index, K key, WatchSet watches) {
    meter.add(1);
    return Optional.ofNullable(tree(index).get(index.encode(key), watches));
  }

  /// All rows that have this key, in the order of their primary keys.
  public final <T, K> TreeScan<T> all(Index<T, K> index, K key, WatchSet watches) {
    return tree(index).scan(index.encode(key), watches).countedBy(meter);
  }

  /// All rows whose encoded key starts with these bytes, in order.
  public final <T> TreeScan<T> prefix(Index<T, ?> index, Bytes prefix, WatchSet watches) {
    return tree(index).scan(prefix, watches).countedBy(meter);
  }

  /// The first row whose encoded key starts with these bytes. It is not watched.
  public final <T> Optional<T> least(Index<T, ?> index, Bytes prefix) {
    return Optional.ofNullable(tree(index).least(prefix));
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
    return tree(index).scan(Bytes.EMPTY, watches).countedBy(meter);
  }

  /// The greatest index of the rows whose encoded key starts with these bytes, without visiting
  /// them; 0 if there are none. Exact only if rows are removed in the order of their indexes.
  public final <T> long lastIndexUnder(Index<T, ?> index, Bytes prefix) {
    return tree(index).lastIndexUnder(prefix);
  }

  /// Returns a result with its index, which is never less than 1.
  public final <R> Indexed<R> indexed(long index, R value) {
    return new Indexed<>(Math.max(index, 1), value);
  }
}

package org.consulkv.state;

import org.consulkv.base.binary.Bytes;
import org.jspecify.annotations.Nullable;

/// One row that a command added, changed or removed; or the changes of a large [tree][#isTree].
///
/// @param index the index of that command
/// @param key the row's primary key
/// @param before the row before the change; null if it was added
/// @param after the row after the change; null if it was removed
public record Change(
    long index, Table<?> table, Bytes key, @Nullable Object before, @Nullable Object after) {

  /// Whether rows whose primary key starts with [#key] were removed or changed. They are too many
  /// to be listed, so `before` and `after` are null.
  public boolean isTree() {
    return before == null && after == null;
  }

  /// Whether it may concern a row whose primary key starts with the prefix.
  public boolean overlaps(Bytes prefix) {
    return key.startsWith(prefix) || (isTree() && prefix.startsWith(key));
  }

  /// Approximate memory that the change keeps from being freed: the previous row.
  public int retainedBytes() {
    return before == null ? 0 : rowBytes(table, before);
  }

  /// The index at which the previous row was written; that of this change if there was none.
  public long previousIndex() {
    return before == null ? index : indexOf(table, before);
  }

  @SuppressWarnings("unchecked") // a change refers to a row of its table
  private static <T> long indexOf(Table<T> table, Object row) {
    return table.indexOf().applyAsLong((T) row);
  }

  /// The amount that the change adds to the sum of the hashes of all rows, from which the checksum
  /// is made.
  long hashDifference(RowHasher hasher) {
    long added = after == null ? 0 : hash(hasher, table, after);
    return before == null ? added : added - hash(hasher, table, before);
  }

  @SuppressWarnings("unchecked") // a change refers to a row of its table
  private static <T> long hash(RowHasher hasher, Table<T> table, Object row) {
    return hasher.hash(table, (T) row);
  }

  /// Approximate difference in the size of the state; negative if it shrank.
  long addedBytes() {
    return (after == null ? 0L : rowBytes(table, after)) - retainedBytes();
  }

  @SuppressWarnings("unchecked") // a change refers to a row of its table
  static <T> int rowBytes(Table<T> table, Object row) {
    return table.rowBytes((T) row);
  }
}

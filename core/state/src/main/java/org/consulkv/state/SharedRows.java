package org.consulkv.state;

import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Replaces the keys and versions of a snapshot by the equal ones of the present state, so that a
/// restore over the same data holds each value once.
///
/// Threading: confined to one thread.
public final class SharedRows implements StateImage.Substitution {
  /// A shared row still has its own nodes in each tree of the new state.
  private static final int NODE_BYTES = 96;

  private @Nullable StateView present;
  private long savedBytes;

  /// @param state null to share nothing, and to keep no state in memory
  public void shareWith(@Nullable StateView state) {
    present = state;
  }

  /// Approximate memory that the shared rows would have needed.
  public long savedBytes() {
    return savedBytes;
  }

  @Override
  public <T> T of(Table<T> table, T row) {
    if (present == null || !table.holdsValues()) {
      return row;
    }
    T stored = present.tree(table.indexes().getFirst()).get(table.primaryKey(row), WatchSet.NONE);
    if (stored == null || !stored.equals(row)) {
      return row;
    }
    savedBytes += Math.max(0, table.rowBytes(row) - NODE_BYTES * table.indexes().size());
    return stored;
  }

  @SuppressWarnings("unchecked") // the row was decoded by the codec of its table
  <T> void count(Table<T> table, Object row) {
    var _ = of(table, (T) row);
  }
}

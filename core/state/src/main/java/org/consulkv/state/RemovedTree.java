package org.consulkv.state;

import java.util.Iterator;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;

/// The rows below a prefix that one command has detached from a table, or those in which a
/// provisional and an exact state differ.
///
/// Threading: confined to the apply thread, which may hand it over to be measured.
public final class RemovedTree<T> {
  private final long index;
  private final Table<T> table;
  private final Bytes prefix;
  private final Iterable<T> rows;
  private Consumer<Totals> observers = _ -> {};

  /// The number of the rows, their approximate memory, and the sum of their hashes.
  public record Totals(long rows, long bytes, long hash) {}

  RemovedTree(long index, Table<T> table, Bytes prefix, Iterable<T> rows) {
    this.index = index;
    this.table = table;
    this.prefix = prefix;
    this.rows = rows;
  }

  public Table<T> table() {
    return table;
  }

  /// Adds an action for the thread that visits the rows after the commit.
  public void onMeasured(Consumer<Totals> action) {
    observers = observers.andThen(action);
  }

  Iterable<T> rows() {
    return rows;
  }

  /// The number of rows; `limit + 1` if there are more.
  int count(int limit) {
    int count = 0;
    for (Iterator<T> all = rows.iterator(); count <= limit && all.hasNext(); all.next()) {
      count++;
    }
    return count;
  }

  /// Visits all rows, and notifies the observers.
  Totals measure() {
    var hasher = new RowHasher();
    long count = 0;
    long bytes = 0;
    long hash = 0;
    for (T row : rows) {
      count++;
      bytes += table.rowBytes(row);
      hash += hasher.hash(table, row);
    }
    var measured = new Totals(count, bytes, hash);
    observers.accept(measured);
    return measured;
  }

  /// One change for all rows; see [Change#isTree].
  Change asOneChange() {
    return new Change(index, table, prefix, null, null);
  }

  /// One change for each row, created while they are visited.
  Iterator<Change> changes() {
    Iterator<T> remaining = rows.iterator();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return remaining.hasNext();
      }

      @Override
      public Change next() {
        T row = remaining.next();
        return new Change(index, table, table.primaryKey(row), row, null);
      }
    };
  }
}

package org.consulkv.state;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.radix.RadixTree;
import org.consulkv.state.radix.RadixTxn;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The uncommitted changes of a transaction to one table, in all its indexes.
///
/// Threading: confined to the apply thread.
final class TableEdit<T> {
  private final Table<T> table;
  private final List<RadixTxn<T>> edits = new ArrayList<>();
  private List<RadixTree<T>> committed = List.of();
  long lastIndex;

  TableEdit(Table<T> table, Snapshot base) {
    this.table = table;
    lastIndex = base.lastIndex(table);
    for (Index<T, ?> index : table.indexes()) {
      edits.add(base.tree(index).edit());
    }
  }

  RadixTree<T> current(int position) {
    return edits.get(position).current();
  }

  @Nullable T put(Bytes primaryKey, T row) {
    T before = edits.getFirst().put(primaryKey, row);
    for (int i = 1; i < edits.size(); i++) {
      Index<T, ?> index = table.indexes().get(i);
      Bytes treeKey = index.treeKey(row, primaryKey);
      Bytes treeKeyBefore = before == null ? null : index.treeKey(before, primaryKey);
      if (treeKeyBefore != null && (treeKey == null || !treeKeyBefore.equals(treeKey))) {
        edits.get(i).remove(treeKeyBefore);
      }
      if (treeKey != null) {
        edits.get(i).put(treeKey, row);
      }
    }
    return before;
  }

  void remove(Bytes primaryKey, T row) {
    edits.getFirst().remove(primaryKey);
    removeFromSecondaryIndexes(primaryKey, row);
  }

  Iterable<T> removePrefix(Bytes prefix) {
    Iterable<T> rows = edits.getFirst().removePrefix(prefix);
    if (rows.iterator().hasNext()) {
      for (int i = 1; i < edits.size(); i++) {
        removeTree(i, prefix, rows);
      }
    }
    return rows;
  }

  /// Removes rows from a secondary index, or builds it again if that visits fewer rows.
  private void removeTree(int position, Bytes prefix, Iterable<T> removed) {
    Index<T, ?> index = table.indexes().get(position);
    RadixTxn<T> edit = edits.get(position);
    Iterable<T> source = rebuildSource(position, removed);
    if (source != null) {
      var _ = edit.removePrefix(Bytes.EMPTY);
    }
    for (T row : source == null ? removed : source) {
      Bytes primaryKey = table.primaryKey(row);
      Bytes treeKey = index.treeKey(row, primaryKey);
      if (treeKey != null && source == null) {
        edit.remove(treeKey);
      } else if (treeKey != null && !primaryKey.startsWith(prefix)) {
        edit.put(treeKey, row);
      }
    }
  }

  /// The rows of the index or those left in the table, whichever are fewer; null unless they are
  /// fewer than the removed ones.
  private @Nullable Iterable<T> rebuildSource(int position, Iterable<T> removed) {
    RadixTree<T> index = current(position);
    RadixTree<T> left = current(0);
    TreeScan<T> inIndex = index.scan(Bytes.EMPTY, WatchSet.NONE);
    TreeScan<T> inTable = left.scan(Bytes.EMPTY, WatchSet.NONE);
    for (T _ : removed) {
      if (inIndex.next() == null) {
        return () -> index.scan(Bytes.EMPTY, WatchSet.NONE).iterator();
      }
      if (inTable.next() == null) {
        return () -> left.scan(Bytes.EMPTY, WatchSet.NONE).iterator();
      }
    }
    return null;
  }

  private void removeFromSecondaryIndexes(Bytes primaryKey, T row) {
    for (int i = 1; i < edits.size(); i++) {
      Bytes treeKey = table.indexes().get(i).treeKey(row, primaryKey);
      if (treeKey != null) {
        edits.get(i).remove(treeKey);
      }
    }
  }

  /// Whether the transaction has to list each change. If not, [#unlistedChanges] finds them.
  boolean isListed() {
    return edits.getFirst().lastListed() == null;
  }

  void stopListing() {
    edits.forEach(RadixTxn::stopListing);
  }

  /// Reports one change for each row that differs from what it was at [#stopListing].
  void unlistedChanges(long index, Consumer<Change> consumer) {
    RadixTree<T> before = edits.getFirst().lastListed();
    if (before == null) {
      return;
    }
    RadixTree<T> after = current(0);
    for (T row : before.without(after)) {
      Bytes key = table.primaryKey(row);
      consumer.accept(new Change(index, table, key, row, after.get(key, WatchSet.NONE)));
    }
    for (T row : after.without(before)) {
      Bytes key = table.primaryKey(row);
      if (before.get(key, WatchSet.NONE) == null) {
        consumer.accept(new Change(index, table, key, null, row));
      }
    }
  }

  void clear() {
    edits.forEach(RadixTxn::clear);
    lastIndex = 0;
  }

  /// Replaces all rows by those of an edit of another state, without visiting them.
  void replaceBy(TableEdit<T> other) {
    for (int i = 0; i < edits.size(); i++) {
      edits.get(i).replaceBy(other.edits.get(i).commit());
    }
    lastIndex = other.lastIndex;
  }

  /// Marks the present state of the table; running the result returns to it.
  Runnable savepoint() {
    long index = lastIndex;
    List<Runnable> undo = new ArrayList<>();
    for (RadixTxn<T> edit : edits) {
      RadixTxn.Savepoint<T> savepoint = edit.savepoint();
      undo.add(() -> edit.rollback(savepoint));
    }
    return () -> {
      lastIndex = index;
      undo.forEach(Runnable::run);
    };
  }

  Snapshot.TableState commit() {
    committed = new ArrayList<>(edits.size());
    for (RadixTxn<T> edit : edits) {
      committed.add(edit.commit());
    }
    return new Snapshot.TableState(lastIndex, committed.toArray(new RadixTree<?>[0]));
  }

  void fireWatches(Executor forTrees) {
    for (int i = 0; i < edits.size(); i++) {
      edits.get(i).fireWatches(committed.get(i), forTrees);
    }
  }
}

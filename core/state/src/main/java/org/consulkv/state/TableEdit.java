package org.consulkv.state;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.ports.Bytes;
import org.consulkv.state.radix.RadixTree;
import org.consulkv.state.radix.RadixTxn;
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
    if (edits.size() > 1) {
      for (T row : rows) {
        removeFromSecondaryIndexes(table.primaryKey(row), row);
      }
    }
    return rows;
  }

  private void removeFromSecondaryIndexes(Bytes primaryKey, T row) {
    for (int i = 1; i < edits.size(); i++) {
      Bytes treeKey = table.indexes().get(i).treeKey(row, primaryKey);
      if (treeKey != null) {
        edits.get(i).remove(treeKey);
      }
    }
  }

  void clear() {
    edits.forEach(RadixTxn::clear);
    lastIndex = 0;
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

  void fireWatches() {
    for (int i = 0; i < edits.size(); i++) {
      edits.get(i).fireWatches(committed.get(i));
    }
  }
}

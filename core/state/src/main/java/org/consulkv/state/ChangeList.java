package org.consulkv.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;

/// The changes of a transaction, in order. A removed tree is one entry whatever its size: its
/// changes are created while they are visited.
///
/// Threading: confined to the apply thread.
final class ChangeList {
  /// Each is a [Change] or a [Removal].
  private final List<Object> entries = new ArrayList<>();

  private record Removal<T>(long index, Table<T> table, Iterable<T> rows) {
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

  void add(Change change) {
    entries.add(change);
  }

  <T> void addRemoval(long index, Table<T> table, Iterable<T> rows) {
    entries.add(new Removal<>(index, table, rows));
  }

  /// The number of entries, which is also the position of the next one.
  int size() {
    return entries.size();
  }

  /// Removes the entries from a position on.
  void truncate(int position) {
    entries.subList(position, entries.size()).clear();
  }

  void forEach(Consumer<Change> consumer) {
    for (Object entry : entries) {
      if (entry instanceof Change change) {
        consumer.accept(change);
      } else {
        ((Removal<?>) entry).changes().forEachRemaining(consumer);
      }
    }
  }

  /// The changes of a table from a position on. More may be added while they are visited; those are
  /// not included.
  Iterable<Change> since(int start, Table<?> table) {
    int end = entries.size();
    return () ->
        new Iterator<>() {
          private int position = start;
          private Iterator<Change> current = Collections.emptyIterator();

          @Override
          public boolean hasNext() {
            while (!current.hasNext() && position < end) {
              current = changesOf(entries.get(position++), table);
            }
            return current.hasNext();
          }

          @Override
          public Change next() {
            if (!hasNext()) {
              throw new NoSuchElementException();
            }
            return current.next();
          }
        };
  }

  private static Iterator<Change> changesOf(Object entry, Table<?> table) {
    return switch (entry) {
      case Change change when change.table() == table -> List.of(change).iterator();
      case Removal<?> removal when removal.table() == table -> removal.changes();
      default -> Collections.emptyIterator();
    };
  }
}

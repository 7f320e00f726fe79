package org.consulkv.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The changes of a transaction, in order. A removed tree is one entry whatever its size: its
/// changes are created while they are visited.
///
/// Threading: confined to the apply thread.
final class ChangeList {
  /// Each is a [Change] or a [RemovedTree].
  private final List<Object> entries = new ArrayList<>();

  void add(Change change) {
    entries.add(change);
  }

  void add(RemovedTree<?> tree) {
    entries.add(tree);
  }

  /// Replaces removed trees by one change each, so that the others have at most this many rows
  /// together.
  ///
  /// @return the replaced trees
  List<RemovedTree<?>> takeLargeTrees(int limit) {
    List<RemovedTree<?>> large = new ArrayList<>();
    int room = limit;
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i) instanceof RemovedTree<?> tree) {
        int rows = tree.count(room);
        if (rows > room) {
          large.add(tree);
          entries.set(i, tree.asOneChange());
        } else {
          room -= rows;
        }
      }
    }
    return large;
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
        ((RemovedTree<?>) entry).changes().forEachRemaining(consumer);
      }
    }
  }

  /// The changes of a table from a position on. More may be added while they are visited; those are
  /// not included.
  <T> Iterable<Change> since(int start, Table<T> table, Predicate<Iterable<T>> byRow) {
    int end = entries.size();
    return () ->
        new Iterator<>() {
          private int position = start;
          private Iterator<Change> current = Collections.emptyIterator();

          @Override
          public boolean hasNext() {
            while (!current.hasNext() && position < end) {
              current = changesOf(entries.get(position++), table, byRow);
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

  @SuppressWarnings("unchecked") // a tree has the rows of its table
  private static <T> Iterator<Change> changesOf(
      Object entry, Table<T> table, Predicate<Iterable<T>> byRow) {
    return switch (entry) {
      case Change change when change.table() == table -> List.of(change).iterator();
      case RemovedTree<?> tree when tree.table() == table ->
          byRow.test((Iterable<T>) tree.rows())
              ? tree.changes()
              : List.of(tree.asOneChange()).iterator();
      default -> Collections.emptyIterator();
    };
  }
}

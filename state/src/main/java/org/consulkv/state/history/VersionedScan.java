package org.consulkv.state.history;

import java.util.Optional;
import java.util.function.Predicate;
import org.consulkv.state.StateView;
import org.consulkv.state.WatchSet;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.jspecify.annotations.Nullable;

/// Iterates in order over the keys with a prefix, as they are or as they were at an index.
///
/// Threading: confined to one thread.
public final class VersionedScan {
  private final StateView view;
  private final long index;
  private final TreeScan<KvEntry> entries;
  private final TreeScan<UndoRecord> changes;
  private @Nullable KvEntry nextEntry;
  private @Nullable UndoRecord nextChange;

  /// @param index that of the view for the current state, which needs no history
  /// @throws HistoryUnavailableException if the index is too old
  public VersionedScan(StateView view, Key prefix, long index) {
    this.view = view;
    this.index = index;
    entries = view.prefix(KvTable.ID, prefix.encoded(), WatchSet.NONE);
    changes = view.prefix(HistoryTables.ID, HistoryTables.idsUnder(prefix), WatchSet.NONE);
    nextEntry = entries.next();
    if (index < view.index()) {
      HistoryQueries.requireRetained(view, index);
      nextChange = changes.next();
    }
  }

  /// Skips all keys that are less than this one, without visiting them.
  public void skipTo(Key key) {
    if (nextEntry != null && nextEntry.key().compareTo(key) < 0) {
      entries.skipTo(key.encoded());
      nextEntry = entries.next();
    }
    if (nextChange != null && nextChange.key().compareTo(key) < 0) {
      changes.skipTo(HistoryTables.idsUnder(key));
      nextChange = changes.next();
    }
  }

  /// Returns the next entry with a wanted key; null at the end.
  ///
  /// @throws HistoryUnavailableException if the version of a wanted key was dropped
  public @Nullable KvEntry next(Predicate<Key> wanted) {
    while (true) {
      KvEntry entry = nextEntry;
      UndoRecord change = nextChange;
      if (change != null && (entry == null || change.key().compareTo(entry.key()) <= 0)) {
        skipTo(change.key().successor());
        Optional<KvEntry> past =
            wanted.test(change.key())
                ? HistoryQueries.get(view, change.key(), index)
                : Optional.empty();
        if (past.isPresent()) {
          return past.get();
        }
      } else {
        nextEntry = entries.next();
        if (entry == null || wanted.test(entry.key())) {
          return entry;
        }
      }
    }
  }
}

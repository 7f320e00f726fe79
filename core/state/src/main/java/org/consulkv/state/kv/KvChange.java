package org.consulkv.state.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Change;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// A change of one key, as streams report it.
///
/// @param index the index of the command; its changes form a group
/// @param position the position among the selected changes of the group, from 0
/// @param last whether it is the last of these
/// @param entry the entry after the change; null if the key was deleted
/// @param previousIndex the ModifyIndex before the change; 0 if the key did not exist
public record KvChange(
    long index, int position, boolean last, Key key, @Nullable KvEntry entry, long previousIndex) {

  /// Returns the changes below a prefix that lead from the state at an index to the snapshot. All
  /// servers that still have them return the same list.
  ///
  /// @param selected which keys below the prefix to include
  /// @return empty if the changes are no longer known, or the index is not one of this state
  public static Optional<List<KvChange>> since(
      long index, Snapshot snapshot, ChangeLog log, Key prefix, Predicate<Bytes> selected) {
    if (index < snapshot.restoreIndex() || index > snapshot.index()) {
      return Optional.empty();
    }
    return log.since(index)
        .filter(all -> all.stream().noneMatch(change -> hidesKeys(change, snapshot, prefix)))
        .map(all -> numbered(select(all, snapshot.index(), prefix.encoded(), selected)))
        .or(() -> isUnchanged(index, snapshot, prefix) ? Optional.of(List.of()) : Optional.empty());
  }

  /// Whether the change stands for deletions below the prefix that are not listed.
  private static boolean hidesKeys(Change change, Snapshot snapshot, Key prefix) {
    return change.isTree()
        && change.index() <= snapshot.index()
        && change.overlaps(prefix.encoded());
  }

  private static List<Change> select(
      List<Change> all, long upToIndex, Bytes prefix, Predicate<Bytes> selected) {
    List<Change> found = new ArrayList<>();
    for (Change change : all) {
      if (change.index() <= upToIndex
          && change.key().startsWith(prefix)
          && selected.test(change.key())) {
        found.add(change);
      }
    }
    return found;
  }

  private static List<KvChange> numbered(List<Change> changes) {
    List<KvChange> numbered = new ArrayList<>(changes.size());
    int position = 0;
    for (int i = 0; i < changes.size(); i++) {
      Change change = changes.get(i);
      boolean last = i + 1 == changes.size() || changes.get(i + 1).index() != change.index();
      long previous = change.before() instanceof KvEntry before ? before.modifyIndex() : 0;
      numbered.add(
          new KvChange(
              change.index(),
              position,
              last,
              new Key(change.key()),
              (KvEntry) change.after(),
              previous));
      position = last ? 0 : position + 1;
    }
    return numbered;
  }

  /// Whether the snapshot alone proves that nothing has changed. An empty prefix may have been
  /// deleted with a shorter one, which leaves no tombstone below it.
  private static boolean isUnchanged(long index, Snapshot snapshot, Key prefix) {
    return snapshot.lastIndex(KvTable.TABLE) <= index
        || (snapshot.prefix(KvTable.ID, prefix.encoded(), WatchSet.NONE).next() != null
            && KvQueries.watch(snapshot, WatchSet.NONE, prefix) <= index);
  }
}

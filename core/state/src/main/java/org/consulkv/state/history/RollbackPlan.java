package org.consulkv.state.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.consulkv.state.Index;
import org.consulkv.state.StateVersion;
import org.consulkv.state.StateView;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.HeldLocks;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The writes and deletions of a rollback, in the order of their keys. A rollback and its preview
/// both use it. All methods throw [HistoryUnavailableException] unless they know the exact answer.
///
/// @param index the one whose state is restored
/// @param skipped the number of keys that differ, but stay because they end with a session
public record RollbackPlan(long index, List<Step> steps, int skipped) {
  /// The change of one key.
  ///
  /// @param current null if the key is created
  /// @param past null if the key is deleted
  /// @param ttl the one that the key gets; zero for none
  /// @param binding the checks of a key that is created; null for the others, which keep theirs
  public record Step(
      Key key,
      @Nullable KvEntry current,
      @Nullable KvEntry past,
      Duration ttl,
      @Nullable Binding binding) {
    public boolean isLocked() {
      return current != null && current.session().isPresent();
    }

    /// Whether it takes a lock or a semaphore from its holder.
    public boolean endsLock(StateView view) {
      if (current == null) {
        return false;
      }
      return past == null
          ? HeldLocks.endsByDeletion(view, current)
          : HeldLocks.endsByWrite(view, current, ttl);
    }
  }

  public static RollbackPlan of(StateView view, Key scope, boolean recurse, HistoryPoint point) {
    long index = HistoryQueries.indexOf(view, point);
    List<Step> steps = new ArrayList<>();
    int skipped = 0;
    for (Key key : recurse ? changedSince(view, scope, index) : List.of(scope)) {
      KvEntry past = HistoryQueries.get(view, key, index).orElse(null);
      KvEntry current = KvApply.entry(view, key).orElse(null);
      if (past == null
          ? current == null
          : current != null && current.hasContent(past.value(), past.flags())) {
        continue;
      }
      if (isEphemeral(view, key, current, past, index)) {
        skipped++;
      } else if (past == null) {
        steps.add(new Step(key, current, null, Duration.ZERO, null));
      } else {
        Duration ttl = HistoryQueries.replacedTtl(view, key, index);
        Binding binding = current == null ? HistoryQueries.deletedBinding(view, key, index) : null;
        steps.add(new Step(key, current, past, ttl, binding));
      }
    }
    return new RollbackPlan(index, steps, skipped);
  }

  /// Whether the key ends with a session, now or at the index. It then says that a process is
  /// alive, which no rollback can change; and restored without its session, it would stay for ever.
  private static boolean isEphemeral(
      StateView view, Key key, @Nullable KvEntry current, @Nullable KvEntry past, long index) {
    return view.version() >= StateVersion.EPHEMERAL_KEYS
        && ((current != null && HeldLocks.isEphemeral(view, current))
            || (past != null
                && past.holder() != null
                && HistoryQueries.wasEphemeral(view, key, index)));
  }

  /// Whether the key, or any with the prefix, was changed after an index. True for one in the
  /// future, which belongs to another state.
  static boolean hasChanged(StateView view, Key scope, boolean recurse, long index) {
    if (Long.compareUnsigned(index, view.index()) > 0) {
      return true;
    }
    if (recurse) {
      return !changedSince(view, scope, index).isEmpty();
    }
    return !HistoryQueries.get(view, scope, index).equals(KvApply.entry(view, scope));
  }

  /// Returns the first key whose lock it would take from its holder.
  public Optional<Key> endedLock(StateView view) {
    return steps.stream().filter(step -> step.endsLock(view)).map(Step::key).findFirst();
  }

  /// The present entries that it deletes or overwrites.
  public Stream<KvEntry> replaced() {
    return steps.stream().flatMap(step -> Stream.ofNullable(step.current()));
  }

  public int deleted() {
    return (int) steps.stream().filter(step -> step.past() == null).count();
  }

  public int locked() {
    return (int) steps.stream().filter(Step::isLocked).count();
  }

  public int written() {
    return steps.size() - deleted();
  }

  private static List<Key> changedSince(StateView view, Key prefix, long index) {
    HistoryQueries.requireAllChangedKeys(view, prefix, index);
    TreeScan<UndoRecord> changes = view.everything(HistoryTables.LOG, WatchSet.NONE);
    changes.skipTo(Index.sequenceKey(index + 1));
    SortedSet<Key> keys = new TreeSet<>();
    for (UndoRecord change = changes.next(); change != null; change = changes.next()) {
      if (change.key().encoded().startsWith(prefix.encoded())
          && HistoryQueries.isRecorded(view, change.key())) {
        keys.add(change.key());
      }
    }
    return List.copyOf(keys);
  }
}

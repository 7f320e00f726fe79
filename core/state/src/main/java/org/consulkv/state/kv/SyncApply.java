package org.consulkv.state.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateVersion;
import org.consulkv.state.StateView;
import org.consulkv.state.Transaction;
import org.consulkv.state.kv.SyncCommand.Edit;
import org.consulkv.state.kv.SyncTable.Part;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// Applies the steps of a sync.
public final class SyncApply {
  private SyncApply() {}

  public static Outcome apply(Transaction txn, SyncCommand command) {
    return switch (command) {
      case SyncCommand.Stage stage -> stage(txn, stage);
      case SyncCommand.Commit commit -> commit(txn, commit);
      case SyncCommand.Discard discard -> discard(txn, discard.upload());
    };
  }

  private static Outcome stage(Transaction txn, SyncCommand.Stage stage) {
    if (stage.sequence() == 0) {
      txn.removePrefix(SyncTable.TABLE, Bytes.EMPTY);
    } else if (!isStaged(txn, stage.upload())) {
      return missingParts();
    }
    txn.put(
        SyncTable.TABLE, new Part(stage.upload(), stage.sequence(), stage.edits(), txn.index()));
    return KvOutcome.DONE;
  }

  private static boolean isStaged(StateView view, long upload) {
    return SyncTable.upload(view, WatchSet.NONE).equals(Optional.of(upload));
  }

  private static Outcome discard(Transaction txn, long upload) {
    if (isStaged(txn, upload)) {
      txn.removePrefix(SyncTable.TABLE, Bytes.EMPTY);
    }
    return KvOutcome.DONE;
  }

  private static Outcome missingParts() {
    return new Outcome.Failed("the staged parts of the sync were removed");
  }

  /// The staged edits of a sync, followed by those of its last command.
  public static List<Edit> editsOf(StateView view, SyncCommand.Commit commit) {
    List<Edit> edits = new ArrayList<>();
    if (isStaged(view, commit.upload())) {
      view.rows(SyncTable.TABLE).forEach(part -> edits.addAll(part.edits()));
    }
    edits.addAll(commit.edits());
    return edits;
  }

  private static Outcome commit(Transaction txn, SyncCommand.Commit commit) {
    long parts = isStaged(txn, commit.upload()) ? txn.rows(SyncTable.TABLE).count() : 0;
    List<Edit> edits = editsOf(txn, commit);
    discard(txn, commit.upload());
    if (parts != commit.parts()) {
      return missingParts();
    }
    SyncCommand.Source source = commit.source();
    if ((commit.compares() && mayHaveChanged(txn, commit.prefix(), commit.expectedIndex()))
        || (source != null && mayHaveChanged(txn, source.prefix(), source.expectedIndex()))) {
      return new KvOutcome.Refused(KvOutcome.Reason.STALE_INDEX);
    }
    boolean keeps = txn.version() >= StateVersion.KEPT_LOCKS_AND_TTLS;
    Optional<Key> locked =
        keeps && !commit.breaksLocks() ? endedLock(txn, edits) : Optional.empty();
    if (locked.isPresent()) {
      return new KvOutcome.Locked(locked.get());
    }

    int written = 0;
    int deleted = 0;
    for (Edit edit : edits) {
      KvEntry old = KvApply.entry(txn, edit.key()).orElse(null);
      if (edit.deletes()) {
        deleted += old == null ? 0 : 1;
        KvApply.apply(txn, new KvCommand.Delete(edit.key()));
      } else {
        written += old != null && old.hasContent(edit.value(), edit.flags()) ? 0 : 1;
        Duration ttl = edit.ttl();
        if (keeps && ttl == null) {
          KvApply.storeKeepingTtl(txn, old, edit.key(), edit.value(), edit.flags());
        } else {
          KvApply.apply(txn, new KvCommand.Set(edit.key(), edit.value(), edit.flags()));
        }
        if (ttl != null && !ttl.isZero()) {
          ExpiryApply.renew(txn, edit.key(), ttl);
        }
      }
    }
    return new KvOutcome.Synced(txn.index(), written, deleted);
  }

  /// Returns the first key whose lock the edits would take from its holder.
  private static Optional<Key> endedLock(StateView view, List<Edit> edits) {
    return edits.stream().filter(edit -> endsLock(view, edit)).map(Edit::key).findFirst();
  }

  private static boolean endsLock(StateView view, Edit edit) {
    KvEntry old = KvApply.entry(view, edit.key()).orElse(null);
    if (old == null) {
      return false;
    }
    return edit.deletes()
        ? HeldLocks.endsByDeletion(view, old)
        : (edit.ttl() != null || !old.hasContent(edit.value(), edit.flags()))
            && HeldLocks.endsByWrite(
                view, old, Objects.requireNonNullElse(edit.ttl(), Duration.ZERO));
  }

  /// Whether a key with the prefix was written or deleted after a list reported this index. True
  /// also if the tombstones cannot rule that out.
  private static boolean mayHaveChanged(StateView view, Key prefix, long index) {
    Bytes start = prefix.encoded();
    boolean hasKeys = view.least(KvTable.ID, start).isPresent();
    if (index == 0) {
      return hasKeys;
    }
    if (!hasKeys && view.least(KvTable.TOMBSTONE_ID, start).isEmpty()) {
      return Long.compareUnsigned(index, Math.max(1, view.lastIndex(KvTable.TABLE))) > 0
          || mayBeInDeletedTree(view, start, index);
    }
    // No list of this state has reported a greater index; one from before a restore may have.
    boolean isKnown = hasRowAfter(view, start, index - 1) || KvTable.reapedUpTo(view) >= index;
    return !isKnown
        || hasRowAfter(view, start, index)
        || ReapedFolders.mayHaveLost(view, prefix, index);
  }

  /// Whether an entry or a tombstone with the prefix has a greater index.
  private static boolean hasRowAfter(StateView view, Bytes prefix, long index) {
    return hasAfter(view.prefix(KvTable.ID, prefix, WatchSet.NONE), KvEntry::modifyIndex, index)
        || hasAfter(
            view.prefix(KvTable.TOMBSTONE_ID, prefix, WatchSet.NONE),
            KvTable.Tombstone::index,
            index);
  }

  /// Looks at the rows, because the indexes of inner nodes are upper bounds that differ between
  /// servers.
  private static <T> boolean hasAfter(TreeScan<T> scan, ToLongFunction<T> indexOf, long index) {
    for (T row = scan.nextChangedAfter(index); row != null; row = scan.nextChangedAfter(index)) {
      if (indexOf.applyAsLong(row) > index) {
        return true;
      }
    }
    return false;
  }

  /// The deletion of a larger tree leaves neither keys nor tombstones under the prefix.
  private static boolean mayBeInDeletedTree(StateView view, Bytes prefix, long index) {
    for (int length = 0; length < prefix.length(); length++) {
      Bytes ancestor = prefix.slice(0, length);
      Optional<KvTable.Tombstone> first = view.least(KvTable.TOMBSTONE_ID, ancestor);
      if (first.isEmpty()) {
        break;
      }
      if (first.get().start().encoded().equals(ancestor) && first.get().index() > index) {
        return true;
      }
    }
    return ReapedFolders.mayHaveLost(view, Key.EMPTY, index);
  }
}

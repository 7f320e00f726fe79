package org.consulkv.state.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Change;
import org.consulkv.state.Outcome;
import org.consulkv.state.Stamp;
import org.consulkv.state.StateVersion;
import org.consulkv.state.StateView;
import org.consulkv.state.Transaction;
import org.consulkv.state.activity.ActivityApply;
import org.consulkv.state.history.HistoryTables.Status;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingApply;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Records the changes of keys, and applies the commands of the history.
public final class HistoryApply {
  private HistoryApply() {}

  public static Outcome apply(Transaction txn, HistoryUsage usage, HistoryCommand command) {
    return switch (command) {
      case HistoryCommand.Configure configure -> configure(txn, usage, configure);
      case HistoryCommand.Prune prune -> prune(txn, usage, prune);
      case HistoryCommand.Purge purge -> purge(txn, usage, purge.key());
      case HistoryCommand.Rollback rollback -> rollback(txn, rollback);
    };
  }

  /// Records what the current command did to keys. Called after every command.
  public static void record(Transaction txn, HistoryUsage usage, Stamp stamp, String message) {
    if (txn.lastIndex(HistoryTables.STATUS) == 0 || txn.lastIndex(KvTable.TABLE) != txn.index()) {
      return;
    }
    Optional<Status> status = HistoryQueries.status(txn, WatchSet.NONE);
    if (status.isEmpty()) {
      return;
    }
    var edit = new HistoryEdit(txn, usage, status.get());
    // A transaction may create and delete a key several times. Only its first change counts, and a
    // key that existed neither before nor afterwards was never visible.
    Set<Key> created = new HashSet<>();
    for (Change change :
        txn.changesOfCommand(KvTable.TABLE, tree -> edit.hasRoomFor(tree, stamp))) {
      if (change.isTree()) {
        edit.addUnrecordedTree(new Key(change.key()), stamp);
        continue;
      }
      KvEntry before = (KvEntry) change.before();
      if ((before != null && before.modifyIndex() == txn.index())
          || !HistoryQueries.isRecorded(txn, new Key(change.key()))) {
        continue;
      }
      KvEntry after = KvApply.entry(txn, new Key(change.key())).orElse(null);
      if (after == null) {
        if (before != null) {
          edit.add(before.key(), before, true, stamp, message);
        }
      } else if (after.createIndex() != txn.index() || created.add(after.key())) {
        edit.add(after.key(), before, false, stamp, message);
      }
    }
    edit.finish();
  }

  private static Outcome configure(
      Transaction txn, HistoryUsage usage, HistoryCommand.Configure command) {
    if (command.retention().isEnabled()) {
      long millis = command.timeMillis();
      var empty = new Status(command.retention(), 0, txn.index(), millis, millis, 0, txn.index());
      var edit =
          new HistoryEdit(txn, usage, HistoryQueries.status(txn, WatchSet.NONE).orElse(empty));
      edit.setRetention(command.retention());
      edit.finish();
    } else {
      txn.removePrefix(HistoryTables.CHANGES, Bytes.EMPTY);
      txn.removePrefix(Gap.TABLE, Bytes.EMPTY);
      txn.removePrefix(HistoryTables.STATUS, Bytes.EMPTY);
      usage.clear();
    }
    return new HistoryOutcome.Done();
  }

  private static Outcome prune(Transaction txn, HistoryUsage usage, HistoryCommand.Prune command) {
    HistoryQueries.status(txn, WatchSet.NONE)
        .ifPresent(status -> {
          var edit = new HistoryEdit(txn, usage, status);
          edit.prune(command.upToMillis(), command.limit());
          edit.finish();
        });
    return new HistoryOutcome.Done();
  }

  private static Outcome purge(Transaction txn, HistoryUsage usage, Key key) {
    HistoryQueries.status(txn, WatchSet.NONE)
        .ifPresent(status -> {
          var edit = new HistoryEdit(txn, usage, status);
          edit.purge(key);
          edit.finish();
        });
    ActivityApply.purge(txn, key.encoded());
    return new HistoryOutcome.Purged(key, txn.index());
  }

  private static Outcome rollback(Transaction txn, HistoryCommand.Rollback command) {
    RollbackPlan plan;
    try {
      plan = RollbackPlan.of(txn, command.key(), command.recurse(), command.point());
      long since = command.unchangedSince();
      if (since != 0 && RollbackPlan.hasChanged(txn, command.key(), command.recurse(), since)) {
        return new HistoryOutcome.Conflict();
      }
    } catch (HistoryUnavailableException e) {
      return new HistoryOutcome.Unavailable(e.reason());
    }
    if (txn.version() >= StateVersion.KEPT_LOCKS_AND_TTLS && !command.breaksLocks()) {
      Optional<Key> locked = plan.endedLock(txn);
      if (locked.isPresent()) {
        return new KvOutcome.Locked(locked.get());
      }
    }
    List<KvCommand> deletions = new ArrayList<>();
    List<ExtendedKvCommand.Write> writes = new ArrayList<>();
    for (RollbackPlan.Step step : plan.steps()) {
      Key key = step.key();
      KvEntry past = step.past();
      if (past == null) {
        deletions.add(new KvCommand.Delete(key));
      } else {
        writes.add(
            new ExtendedKvCommand.Write(
                new KvCommand.Set(key, past.value(), past.flags()), step.ttl(), step.binding()));
      }
    }
    deletions.forEach(deletion -> KvApply.apply(txn, deletion));
    for (ExtendedKvCommand.Write write : writes) {
      KvApply.apply(txn, write);
      if (!command.startsChecks() && needsNodePermission(txn, write.binding())) {
        BindingApply.suspend(txn, write.write().key());
      }
    }
    return new HistoryOutcome.Restored(writes.size(), deletions.size(), plan.skipped());
  }

  /// Whether a restored check is suspended unless the rollback starts checks.
  public static boolean needsNodePermission(StateView view, @Nullable Binding restored) {
    Binding.OwnCheck own = restored == null ? null : restored.own();
    return own != null && (!own.isTtl() || view.version() < StateVersion.RESTORED_TTL_CHECKS);
  }
}

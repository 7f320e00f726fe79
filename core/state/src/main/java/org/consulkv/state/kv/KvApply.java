package org.consulkv.state.kv;

import java.util.Objects;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateView;
import org.consulkv.state.Transaction;
import org.consulkv.state.kv.KvCommand.CompareAndSet;
import org.consulkv.state.kv.KvCommand.Delete;
import org.consulkv.state.kv.KvCommand.DeleteCas;
import org.consulkv.state.kv.KvCommand.DeleteTree;
import org.consulkv.state.kv.KvCommand.Lock;
import org.consulkv.state.kv.KvCommand.ReapTombstones;
import org.consulkv.state.kv.KvCommand.Set;
import org.consulkv.state.kv.KvCommand.Unlock;
import org.consulkv.state.kv.KvOutcome.Reason;
import org.consulkv.state.kv.KvOutcome.Refused;
import org.consulkv.state.kv.KvTable.Reaped;
import org.consulkv.state.kv.KvTable.Tombstone;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionTable;
import org.jspecify.annotations.Nullable;

/// Applies key-value commands: the only code that changes the key-value tables.
public final class KvApply {
  /// The most tombstones that one command removes. The leader repeats it for the rest.
  private static final int MAX_REAPED = 1024;

  private KvApply() {}

  public static Outcome apply(Transaction txn, KvCommand command) {
    return switch (command) {
      case Set set -> store(txn, set.key(), set.value(), set.flags());
      case CompareAndSet cas when modifyIndex(txn, cas.key()) != cas.expectedIndex() ->
          new Refused(Reason.STALE_INDEX);
      case CompareAndSet cas -> store(txn, cas.key(), cas.value(), cas.flags());
      case Delete delete -> delete(txn, delete.key());
      case DeleteCas cas when isStale(txn, cas) -> new Refused(Reason.STALE_INDEX);
      case DeleteCas cas -> delete(txn, cas.key());
      case DeleteTree tree -> deleteTree(txn, tree.prefix());
      case Lock lock -> lock(txn, lock);
      case Unlock unlock -> unlock(txn, unlock);
      case ReapTombstones reap -> reap(txn, reap.upToIndex());
    };
  }

  public static Outcome apply(Transaction txn, ExtendedKvCommand command) {
    return switch (command) {
      case ExtendedKvCommand.Write write -> write(txn, write);
      case ExtendedKvCommand.Bind bind -> BindingApply.bind(txn, bind.key(), bind.binding());
      case ExtendedKvCommand.Report report -> BindingApply.report(txn, report);
      case ExtendedKvCommand.Renew renew -> ExpiryApply.renew(txn, renew.key(), renew.ttl());
      case ExtendedKvCommand.CreateSecret secret -> {
        RolloutSecret.create(txn, secret.value());
        yield KvOutcome.DONE;
      }
      case ExtendedKvCommand.Expire expire -> {
        ExpiryApply.due(txn, expire.limit()).forEach(key -> delete(txn, key));
        yield KvOutcome.DONE;
      }
    };
  }

  private static Outcome write(Transaction txn, ExtendedKvCommand.Write command) {
    KvCommand.ValueWrite write = command.write();
    if (command.keepsValue() && write instanceof Lock lock) {
      Bytes value = entry(txn, lock.key()).map(KvEntry::value).orElse(lock.value());
      write = new Lock(lock.key(), value, lock.flags(), lock.session());
    }
    Outcome outcome = apply(txn, write);
    if (!(outcome instanceof KvOutcome.Done)) {
      return outcome;
    }
    if (!command.ttl().isZero()) {
      ExpiryApply.renew(txn, write.key(), command.ttl());
    }
    Binding binding = command.binding();
    if (binding != null) {
      BindingApply.bind(txn, write.key(), binding);
    }
    return write instanceof Lock
        ? new KvOutcome.Acquired(KvQueries.fence(txn, write.key()))
        : outcome;
  }

  public static Optional<KvEntry> entry(StateView view, Key key) {
    return view.first(KvTable.ID, key, WatchSet.NONE);
  }

  /// Unlocks or deletes all keys that a session holds, when it ends.
  ///
  /// @param hasStopped whether its holder is known to have stopped working
  public static void releaseLocks(Transaction txn, Session session, boolean hasStopped) {
    for (KvEntry entry : txn.all(KvTable.SESSION, session.id(), WatchSet.NONE).toList()) {
      removeFence(txn, entry.key());
      if (!hasStopped) {
        RevokedLock.add(txn, entry.key(), session);
      }
      if (session.behavior() == Session.Behavior.DELETE
          || ((hasStopped || session.isSelfFencing()) && isOnlyLock(txn, entry))) {
        delete(txn, entry.key());
      } else {
        write(txn, entry, entry.key(), entry.value(), entry.flags(), entry.lockIndex(), null);
      }
    }
  }

  /// Whether its acquisition has created a locked key, and nobody has stored anything in it.
  private static boolean isOnlyLock(Transaction txn, KvEntry entry) {
    return entry.createIndex() == entry.modifyIndex()
        && entry.value().isEmpty()
        && txn.first(BindingTables.ID, entry.key()).isEmpty();
  }

  /// The outcome of an acquisition with a session that does not exist.
  public static Outcome invalidSession(String id) {
    return new Outcome.Failed("invalid session \"" + id + "\"");
  }

  private static long modifyIndex(StateView view, Key key) {
    return entry(view, key).map(KvEntry::modifyIndex).orElse(0L);
  }

  private static boolean isStale(StateView view, DeleteCas cas) {
    long actual = modifyIndex(view, cas.key());
    return actual != 0 && actual != cas.expectedIndex();
  }

  /// Writes a value without changing the holder of the lock. A new value resets LockIndex to 0.
  private static KvOutcome store(Transaction txn, Key key, Bytes value, long flags) {
    KvEntry old = entry(txn, key).orElse(null);
    if (old != null) {
      ExpiryApply.removeDeadline(txn, key);
    }
    return storeKeepingTtl(txn, old, key, value, flags);
  }

  static KvOutcome storeKeepingTtl(
      Transaction txn, @Nullable KvEntry old, Key key, Bytes value, long flags) {
    if (old == null) {
      return write(txn, null, key, value, flags, 0, null);
    }
    long lockIndex = old.hasContent(value, flags) ? old.lockIndex() : 0;
    return write(txn, old, key, value, flags, lockIndex, old.holder());
  }

  /// Writes an entry unless it is identical: then its ModifyIndex stays and no watch fires.
  private static KvOutcome write(
      Transaction txn,
      @Nullable KvEntry old,
      Key key,
      Bytes value,
      long flags,
      long lockIndex,
      @Nullable SessionId holder) {
    long index = txn.index();
    if (old == null) {
      txn.put(KvTable.TABLE, new KvEntry(key, value, flags, lockIndex, holder, index, index));
      return KvOutcome.DONE;
    }
    if (old.modifyIndex() > index) {
      throw new Invariant.Broken(
          "the ModifyIndex of key "
              + key
              + " is "
              + old.modifyIndex()
              + ", greater than the current index "
              + index);
    }
    if (holder == null) {
      endLock(txn, old);
    }
    if (!old.hasContent(value, flags)
        || lockIndex != old.lockIndex()
        || !Objects.equals(holder, old.holder())) {
      // The old key's array is kept, because it has already survived garbage collections.
      txn.put(
          KvTable.TABLE,
          new KvEntry(old.key(), value, flags, lockIndex, holder, old.createIndex(), index));
      if (!old.value().equals(value)) {
        BindingApply.valueChanged(txn, key);
      }
    }
    return KvOutcome.DONE;
  }

  private static Outcome lock(Transaction txn, Lock lock) {
    if (lock.session().isEmpty()) {
      return new Outcome.Failed("missing session");
    }
    Optional<SessionId> session = SessionId.parse(lock.session());
    if (session.isEmpty()) {
      return new Outcome.Failed(SessionId.MALFORMED);
    }
    if (txn.first(SessionTable.ID, session.get()).isEmpty()) {
      return invalidSession(lock.session());
    }
    if (txn.first(RevokedLock.ID, lock.key()).isPresent()) {
      return new Refused(Reason.LOCK_HELD);
    }
    KvEntry old = entry(txn, lock.key()).orElse(null);
    long lockIndex = old == null ? 0 : old.lockIndex();
    SessionId holder = old == null ? null : old.holder();
    if (holder == null) {
      lockIndex++;
    } else if (!holder.equals(session.get())) {
      return new Refused(Reason.LOCK_HELD);
    }
    ExpiryApply.removeDeadline(txn, lock.key());
    if (holder == null || KvQueries.fence(txn, lock.key()) == 0) {
      long offset = FenceOffset.of(txn).offset();
      txn.put(FenceTable.TABLE, new FenceTable.Fence(lock.key(), txn.index(), offset));
    }
    return write(txn, old, lock.key(), lock.value(), lock.flags(), lockIndex, session.get());
  }

  private static Outcome unlock(Transaction txn, Unlock unlock) {
    if (unlock.session().isEmpty()) {
      return new Outcome.Failed("missing session");
    }
    Optional<SessionId> session = SessionId.parse(unlock.session());
    KvEntry old = entry(txn, unlock.key()).orElse(null);
    if (old == null || old.holder() == null || !old.session().equals(session)) {
      return new Refused(Reason.LOCK_NOT_HELD);
    }
    ExpiryApply.removeDeadline(txn, unlock.key());
    return write(txn, old, unlock.key(), unlock.value(), unlock.flags(), old.lockIndex(), null);
  }

  /// Ends the lock of an entry, unless the end of its session has done that.
  private static void endLock(Transaction txn, KvEntry entry) {
    SessionId holder = entry.holder();
    if (holder != null && removeFence(txn, entry.key())) {
      txn.first(SessionTable.ID, holder).ifPresent(it -> RevokedLock.add(txn, entry.key(), it));
    }
  }

  private static boolean removeFence(Transaction txn, Key key) {
    Optional<FenceTable.Fence> fence = txn.first(FenceTable.ID, key);
    fence.ifPresent(row -> txn.remove(FenceTable.TABLE, row));
    return fence.isPresent();
  }

  private static KvOutcome delete(Transaction txn, Key key) {
    ExpiryApply.removeDeadline(txn, key);
    Optional<KvEntry> old = entry(txn, key);
    if (old.isPresent()) {
      txn.remove(KvTable.TABLE, old.get());
      endLock(txn, old.get());
      BindingApply.remove(txn, key);
      txn.put(KvTable.TOMBSTONES, new Tombstone(key, txn.index()));
    }
    return KvOutcome.DONE;
  }

  private static KvOutcome deleteTree(Transaction txn, Key prefix) {
    RevokedLock.addBelow(txn, prefix.encoded());
    if (txn.removePrefix(KvTable.TABLE, prefix.encoded())) {
      txn.removePrefix(ExpiryTables.DEADLINES, prefix.encoded());
      txn.removePrefix(FenceTable.TABLE, prefix.encoded());
      BindingApply.removeTree(txn, prefix);
      // One tombstone for the whole prefix replaces the older ones below it.
      txn.removePrefix(KvTable.TOMBSTONES, prefix.encoded());
      txn.put(KvTable.TOMBSTONES, new Tombstone(prefix, txn.index()));
    }
    return KvOutcome.DONE;
  }

  private static KvOutcome reap(Transaction txn, long upToIndex) {
    long upTo = 0;
    TreeScan<Tombstone> oldest = txn.everything(KvTable.TOMBSTONE_INDEX, WatchSet.NONE);
    java.util.List<Tombstone> reaped = new java.util.ArrayList<>();
    for (Tombstone t = oldest.next();
        t != null && t.index() <= upToIndex && reaped.size() < MAX_REAPED;
        t = oldest.next()) {
      reaped.add(t);
      upTo = t.index();
    }
    for (Tombstone tombstone : reaped) {
      txn.remove(KvTable.TOMBSTONES, tombstone);
      ReapedFolders.add(txn, tombstone);
    }
    if (upTo > 0) {
      txn.put(KvTable.REAPED, new Reaped(upTo));
    }
    return KvOutcome.DONE;
  }
}

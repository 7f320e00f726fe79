package org.consulkv.state.kv;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.Transaction;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionTable;

/// A lock that a [self-fencing][Session#isSelfFencing] session has lost, although its holder may
/// still be working (ADR 0980). Apply grants no lock on the key while this row exists.
///
/// The row goes when the holder reports that it has stopped, or when the leader logs that the
/// session's deadline has passed. The leader refuses renewals of that session, so the deadline
/// comes. A new leader measures the whole lifetime again.
///
/// A key needs only one row, because it gets no further holder meanwhile.
///
/// @param lifetime the [Session#lifetime], which outlasts the session here
public record RevokedLock(Key key, SessionId session, Duration lifetime, long index) {
  public static final Index<RevokedLock, Key> ID =
      Index.unique("id", RevokedLock::key, Key::encoded);

  private static final Index<RevokedLock, SessionId> SESSION =
      Index.shared("session", RevokedLock::session, SessionId::encoded);

  public static final Table<RevokedLock> TABLE =
      Table.of(44, KvCodec.REVOKED_LOCK, RevokedLock::index, ID, SESSION)
          .withRowBytes(row -> 2 * row.key().encoded().length());

  public static List<RevokedLock> of(StateView view, SessionId session) {
    return view.all(SESSION, session, WatchSet.NONE).toList();
  }

  /// Adds the row for a lock that ends now, unless its session is an ordinary one.
  static void add(Transaction txn, Key key, Session holder) {
    if (holder.isSelfFencing() && txn.first(ID, key).isEmpty()) {
      txn.put(TABLE, new RevokedLock(key, holder.id(), holder.lifetime(), txn.index()));
    }
  }

  /// Adds the rows for the locked keys with a prefix.
  static void addBelow(Transaction txn, Bytes prefix) {
    for (FenceTable.Fence fence : txn.prefix(FenceTable.ID, prefix, WatchSet.NONE).toList()) {
      holder(txn, fence.key()).ifPresent(session -> add(txn, fence.key(), session));
    }
  }

  /// Frees the keys of a session whose holder has stopped.
  public static void removeAll(Transaction txn, SessionId session) {
    of(txn, session).forEach(row -> txn.remove(TABLE, row));
  }

  /// Protects the holders of a state that a restore has just replaced. They are more recent than
  /// those of the snapshot, so their rows replace the restored ones.
  public static void carryOver(StateView replaced, Transaction txn) {
    for (RevokedLock row : replaced.rows(TABLE).toList()) {
      txn.put(TABLE, new RevokedLock(row.key, row.session, row.lifetime, txn.index()));
    }
    for (FenceTable.Fence fence : replaced.rows(FenceTable.TABLE).toList()) {
      Key key = fence.key();
      Optional<SessionId> restored = holder(txn, key).map(Session::id);
      holder(replaced, key)
          .filter(it -> it.isSelfFencing() && !restored.equals(Optional.of(it.id())))
          .filter(_ -> replaced.first(ID, key, WatchSet.NONE).isEmpty())
          .ifPresent(
              it -> txn.put(TABLE, new RevokedLock(key, it.id(), it.lifetime(), txn.index())));
    }
  }

  static Optional<Session> holder(StateView view, Key key) {
    return KvApply.entry(view, key)
        .flatMap(KvEntry::session)
        .flatMap(id -> view.first(SessionTable.ID, id, WatchSet.NONE));
  }
}

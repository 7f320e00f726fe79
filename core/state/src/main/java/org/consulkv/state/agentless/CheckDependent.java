package org.consulkv.state.agentless;

import java.util.List;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.Transaction;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionTable;

/// Records that a session of the virtual node depends on one of its checks. On other nodes, a check
/// that fails visits all sessions of the node instead, but this one may have those of a whole
/// datacenter.
public record CheckDependent(String checkId, SessionId session, long index) {
  private static final Index<CheckDependent, CheckDependent> ID =
      Index.unique(
          "id", row -> row, row -> Index.nameKey(row.checkId()).concat(row.session().encoded()));

  public static final Table<CheckDependent> TABLE =
      Table.of(37, AgentlessCodec.CHECK_DEPENDENT, CheckDependent::index, ID);

  /// Returns the rows of a check.
  public static TreeScan<CheckDependent> of(StateView view, String checkId) {
    return view.prefix(ID, Index.nameKey(checkId), WatchSet.NONE);
  }

  /// The sessions that depend on a check.
  public static List<Session> sessionsOf(StateView view, String checkId) {
    return of(view, checkId).toList().stream()
        .flatMap(row -> view.first(SessionTable.ID, row.session(), WatchSet.NONE).stream())
        .toList();
  }

  /// Adds the rows of a new session.
  public static void add(Transaction txn, Session session) {
    for (String id : session.dependencies()) {
      txn.put(TABLE, new CheckDependent(id, session.id(), txn.index()));
    }
  }

  /// Removes the rows of a session that has ended.
  public static void remove(Transaction txn, Session session) {
    for (String id : session.dependencies()) {
      txn.first(ID, new CheckDependent(id, session.id(), 0))
          .ifPresent(row -> txn.remove(TABLE, row));
    }
  }
}

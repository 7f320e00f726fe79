package org.consulkv.state.cascade;

import java.util.Optional;
import org.consulkv.state.Outcome;
import org.consulkv.state.Transaction;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.query.QueryApply;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.session.SessionCommand.Create;
import org.consulkv.state.session.SessionCommand.Destroy;
import org.consulkv.state.session.SessionOutcome;
import org.consulkv.state.session.SessionTable;

/// Applies session commands: the only code that changes sessions.
public final class SessionApply {
  private SessionApply() {}

  public static Outcome apply(Transaction txn, SessionCommand command) {
    return switch (command) {
      case Create create -> create(txn, create.session());
      case Destroy destroy -> {
        txn.first(SessionTable.ID, destroy.id()).ifPresent(session -> invalidate(txn, session));
        yield new SessionOutcome.Destroyed();
      }
    };
  }

  /// Removes a session and everything that it holds: locks and prepared queries.
  public static void invalidate(Transaction txn, Session session) {
    txn.remove(SessionTable.TABLE, session);
    KvApply.releaseLocks(txn, session);
    QueryApply.removeQueriesOf(txn, session);
  }

  private static Outcome create(Transaction txn, Session session) {
    if (txn.first(CatalogTables.NODE_NAME, session.node()).isEmpty()) {
      return new Outcome.Failed("Missing node registration");
    }
    for (String id : session.dependencies()) {
      Optional<Check> check =
          txn.first(CatalogTables.CHECK_ID, new NodeScopedId(session.node(), id));
      if (check.isEmpty()) {
        return new Outcome.Failed("Missing check '" + id + "' registration");
      }
      if (check.get().status().equals(Check.CRITICAL)) {
        return new Outcome.Failed("Check '" + id + "' is in critical state");
      }
    }
    txn.put(SessionTable.TABLE, session.createdAt(txn.index()));
    return new SessionOutcome.Created(session.id());
  }
}

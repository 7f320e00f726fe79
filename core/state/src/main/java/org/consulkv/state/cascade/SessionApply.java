package org.consulkv.state.cascade;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.state.Outcome;
import org.consulkv.state.Transaction;
import org.consulkv.state.activity.ActivityApply;
import org.consulkv.state.activity.Subject;
import org.consulkv.state.activity.Transition;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.CheckDependent;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.RevokedLock;
import org.consulkv.state.query.QueryApply;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.session.SessionCommand.Create;
import org.consulkv.state.session.SessionCommand.Destroy;
import org.consulkv.state.session.SessionOutcome;
import org.consulkv.state.session.SessionTable;

/// Applies session commands: the only code that changes sessions.
public final class SessionApply {
  /// The locks of one session that get a row in the activity log.
  private static final int RECORDED_LOCKS = 16;

  /// Why a session ends.
  enum Cause {
    DESTROYED("was destroyed"),
    EXPIRED("was not renewed within its TTL"),
    CHECK_FAILED("lost one of its health checks"),
    NODE_REMOVED("lost its node");

    private final String text;

    Cause(String text) {
      this.text = text;
    }
  }

  private SessionApply() {}

  public static Outcome apply(Transaction txn, SessionCommand command) {
    return switch (command) {
      case Create create -> create(txn, create);
      case Destroy destroy -> destroy(txn, destroy);
    };
  }

  private static Outcome destroy(Transaction txn, Destroy command) {
    Session session = txn.first(SessionTable.ID, command.id()).orElse(null);
    if (session != null) {
      if (command.hasStopped()) {
        KvApply.releaseLocks(txn, session, true); // so the session ends without a lock delay
      }
      invalidate(txn, session, command.hasExpired() ? Cause.EXPIRED : Cause.DESTROYED);
    }
    if (command.hasExpired() || command.hasStopped()) {
      RevokedLock.removeAll(txn, command.id());
    }
    Session successor = session == null ? null : command.successor();
    return successor != null
            && create(txn, new Create(successor, "")) instanceof SessionOutcome.Created created
        ? created
        : new SessionOutcome.Destroyed();
  }

  /// Removes a session and everything that it holds: locks and prepared queries. The checks that
  /// follow it become critical, which ends the sessions that depend on them. Such a chain can be
  /// long, so this is a loop and no recursion. A session that has ended already is skipped.
  static void invalidate(Transaction txn, Session first, Cause cause) {
    Deque<Session> ending = new ArrayDeque<>(List.of(first));
    for (Session session = ending.poll(); session != null; session = ending.poll()) {
      if (txn.first(SessionTable.ID, session.id()).isEmpty()) {
        continue;
      }
      txn.remove(SessionTable.TABLE, session);
      if (AgentlessNode.is(txn, session.node())) {
        CheckDependent.remove(txn, session);
      }
      recordLocks(txn, session, session.equals(first) ? cause : Cause.CHECK_FAILED);
      KvApply.releaseLocks(txn, session, false);
      QueryApply.removeQueriesOf(txn, session);
      if (CatalogWork.of(txn).endsChecksOf(session)) {
        for (Check check : CheckApply.following(txn, session)) {
          CheckApply.report(txn, check, Check.CRITICAL, "The session has ended");
          ending.addAll(CatalogWork.of(txn).takeDependents(txn, check));
        }
      }
    }
  }

  private static void recordLocks(Transaction txn, Session session, Cause cause) {
    List<KvEntry> held =
        txn.all(KvTable.SESSION, session.id(), WatchSet.NONE).stream()
            .limit(RECORDED_LOCKS + 1L)
            .toList();
    for (KvEntry entry : held.subList(0, Math.min(held.size(), RECORDED_LOCKS))) {
      String reason =
          "session "
              + (session.name().isEmpty() ? session.id().text() : Quoting.go(session.name()))
              + " "
              + cause.text
              + (held.size() > RECORDED_LOCKS ? "; it held more locks than are listed" : "");
      var lock = Subject.of(Subject.Kind.LOCK, session.node(), entry.key().encoded());
      ActivityApply.record(
          txn,
          Transition.of(lock, Transition.HELD, Transition.RELEASED)
              .because(reason)
              .asFailure(cause != Cause.DESTROYED));
    }
  }

  private static Outcome create(Transaction txn, Create command) {
    Session session = command.session();
    if (!command.datacenter().isEmpty() && session.dependencies().isEmpty()) {
      try {
        AgentlessApply.createNode(txn, command.datacenter());
      } catch (CatalogConflict conflict) {
        return new Outcome.Failed(conflict.reason());
      }
    }
    if (txn.first(CatalogTables.NODE_NAME, session.node()).isEmpty()) {
      return new Outcome.Failed("Missing node registration");
    }
    for (String id : session.dependencies()) {
      Optional<Check> check =
          txn.first(CatalogTables.CHECK_ID, new NodeScopedId(session.node(), id));
      if (check.isEmpty()) {
        return new Outcome.Failed("Missing check '" + id + "' registration");
      }
      boolean followsIt =
          check
              .get()
              .sessionName()
              .filter(name -> FoldedName.same(name, session.name()))
              .isPresent();
      if (check.get().status().equals(Check.CRITICAL) && !followsIt) {
        return new Outcome.Failed("Check '" + id + "' is in critical state");
      }
    }
    txn.put(SessionTable.TABLE, session.createdAt(txn.index()));
    if (AgentlessNode.is(txn, session.node())) {
      CheckDependent.add(txn, session);
    }
    for (Check check : CheckApply.following(txn, session)) {
      CheckApply.report(txn, check, Check.PASSING, "The session is alive");
    }
    return new SessionOutcome.Created(session.id(), session.isSelfFencing());
  }
}

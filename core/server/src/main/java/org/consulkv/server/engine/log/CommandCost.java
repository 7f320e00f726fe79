package org.consulkv.server.engine.log;

import java.util.Iterator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.state.Command;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.CheckDependent;
import org.consulkv.state.autopilot.AutopilotCommand;
import org.consulkv.state.ca.CaCommand;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.connect.ServiceCaCommand;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.health.KeyHealthCommand;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.query.QueryCommand;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionTable;
import org.consulkv.state.store.AuthorizedCommand;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;

/// Declares the cost of every command: about the number of rows that applying it changes. The
/// estimate only orders commands, so it may differ from what apply finds later.
///
/// A new command of a capability does not compile until it has a cost here, and the commands of a
/// new capability are costly until they have one.
final class CommandCost {
  /// Commands with so many rows take several milliseconds or more. Counting stops here.
  static final int COSTLY = 1024;

  private CommandCost() {}

  /// Returns a cost from 1 to [#COSTLY].
  static int of(Command command, StateView state) {
    long rows =
        switch (command) {
          case KvCommand kv -> of(kv, state);
          case TxnCommand txn -> of(txn.operations(), state);
          case CatalogCommand catalog -> of(catalog, state);
          case AgentlessCommand agentless -> of(agentless, state);
          case AuthorizedCommand authorized -> of(authorized.command(), state);
          case ExtendedKvCommand extended -> of(extended);
          case SessionCommand session -> of(session, state);
          case HistoryCommand history -> of(history);
          case SyncCommand sync -> of(sync);
          case AclCommand acl -> of(acl);
          case RestoreCommand restore -> of(restore);
          case ConfigCommand _ -> COSTLY; // each one validates all discovery chains
          case QueryCommand.Put _,
              QueryCommand.Delete _,
              AutopilotCommand.Set _,
              CaCommand.Replace _,
              ServiceCaCommand.Replace _,
              CoordinateCommand.Update _,
              ActivityCommand _,
              KeyHealthCommand.DeleteFailed _ ->
              1;
          default -> COSTLY;
        };
    return Math.clamp(rows, 1, COSTLY);
  }

  /// Returns the share in which a caller's command waits. Only a cheap one gets the server's.
  static CallerId share(Command command, int cost, CallerId caller) {
    return cost < COSTLY && isStaged(command) ? CallerId.SYSTEM : caller;
  }

  /// Whether the command belongs to the one sync that is being staged. That has had its turn, and
  /// other syncs wait for it, so it must not wait behind the backlog of its caller.
  static boolean isStaged(Command command) {
    return switch (command) {
      case SyncCommand.Stage _ -> true;
      case SyncCommand.Commit commit -> commit.parts() > 0;
      case AuthorizedCommand authorized -> isStaged(authorized.command());
      default -> false;
    };
  }

  private static long of(KvCommand command, StateView state) {
    return switch (command) {
      case KvCommand.DeleteTree tree -> keysUnder(tree.prefix(), state);
      case KvCommand.ValueWrite _, KvCommand.Delete _, KvCommand.DeleteCas _ -> 1;
      case KvCommand.ReapTombstones _ -> COSTLY;
    };
  }

  /// The results of checks must keep their order, which they would lose if some were costly.
  private static long of(ExtendedKvCommand command) {
    return switch (command) {
      case ExtendedKvCommand.Report report -> Math.min(report.results().size(), COSTLY - 1);
      case ExtendedKvCommand.Write _,
          ExtendedKvCommand.Bind _,
          ExtendedKvCommand.Renew _,
          ExtendedKvCommand.CreateSecret _ ->
          1;
      case ExtendedKvCommand.Expire _ -> 1; // the leader limits the batch
    };
  }

  /// Reports keep their order, as those of keys do.
  private static long of(AgentlessCommand command, StateView state) {
    return switch (command) {
      case AgentlessCommand.Register register -> of(register, state);
      case AgentlessCommand.Deregister removal ->
          serviceOf(AgentlessNode.NAME, removal.serviceId(), state);
      case AgentlessCommand.Report report ->
          Math.min(sum(report.results().stream(), result -> of(result, state)), COSTLY - 1);
      case AgentlessCommand.RemoveFailed removal ->
          sum(
              removal.failures().stream()
                  .flatMap(it ->
                      state
                          .first(
                              CatalogTables.CHECK_ID,
                              AgentlessNode.scoped(it.checkId()),
                              WatchSet.NONE)
                          .stream()),
              check -> serviceOf(AgentlessNode.NAME, check.serviceId(), state));
    };
  }

  /// A registration may restart or remove each check of its instance.
  private static long of(AgentlessCommand.Register register, StateView state) {
    return register.checks().size()
        + register
            .service()
            .map(service -> serviceOf(AgentlessNode.NAME, service.id(), state))
            .orElseGet(
                () -> sum(register.checks().stream(), check -> dependentsOf(check.id(), state)));
  }

  private static long of(CheckResult result, StateView state) {
    if (result.status().equals(Check.PASSING)) {
      return 1;
    }
    return 1
        + AgentlessCheck.find(state, result.ownId())
            .filter(check -> check.statusFor(result).equals(Check.CRITICAL))
            .map(check -> dependentsOf(check.definition().id(), state))
            .orElse(0L);
  }

  private static long of(HistoryCommand command) {
    return switch (command) {
      case HistoryCommand.Rollback _, HistoryCommand.Purge _ -> COSTLY;
      case HistoryCommand.Configure _, HistoryCommand.Prune _ -> 1;
    };
  }

  private static long of(SyncCommand command) {
    return switch (command) {
      case SyncCommand.Commit commit -> commit.parts() > 0 ? COSTLY : commit.edits().size();
      case SyncCommand.Stage _, SyncCommand.Discard _ -> 1;
    };
  }

  private static long of(RestoreCommand command) {
    return switch (command) {
      case RestoreCommand.Commit _ -> COSTLY;
      case RestoreCommand.Begin _, RestoreCommand.Chunk _, RestoreCommand.Jump _ -> 1;
    };
  }

  private static long of(AclCommand command) {
    return switch (command) {
      case AclCommand.DeleteAuthMethod _,
          AclCommand.DeleteLocalAuthMethod _,
          AclCommand.Replicate _ ->
          COSTLY;
      case AclCommand.Bootstrap _,
          AclCommand.Create _,
          AclCommand.Update _,
          AclCommand.DeleteToken _,
          AclCommand.DeletePolicy _,
          AclCommand.DeleteRole _,
          AclCommand.DeleteBindingRule _,
          AclCommand.LimitToken _,
          AclCommand.RemoveExpired _ ->
          1;
    };
  }

  private static long of(SessionCommand command, StateView state) {
    return switch (command) {
      case SessionCommand.Create _ -> 1;
      case SessionCommand.Destroy destroy -> locksOf(destroy.id(), state);
    };
  }

  private static long of(CatalogCommand command, StateView state) {
    return switch (command) {
      case CatalogCommand.Register register ->
          register.checks().size()
              + (anyFails(register.checks()) ? sessionsOf(register.node().name(), state) : 0);
      case CatalogCommand.Deregister removal when !removal.serviceId().isEmpty() ->
          serviceOf(removal.node(), removal.serviceId(), state);
      case CatalogCommand.Deregister removal when !removal.checkId().isEmpty() ->
          1 + endedBy(removal.node(), removal.checkId(), state);
      case CatalogCommand.Deregister removal -> entriesOf(removal.node(), state);
    };
  }

  private static boolean anyFails(List<Check> checks) {
    for (int i = 0; i < checks.size(); i++) {
      if (fails(checks.get(i))) {
        return true;
      }
    }
    return false;
  }

  private static boolean fails(Check check) {
    return check.status().equals(Check.CRITICAL);
  }

  private static long of(List<TxnOp> operations, StateView state) {
    long rows = operations.size();
    for (int i = 0; i < operations.size() && rows < COSTLY; i++) {
      rows +=
          switch (operations.get(i)) {
            case TxnOp.KvOp op -> op.verb() == KvVerb.DELETE_TREE ? keysUnder(op.key(), state) : 0;
            case TxnOp.NodeOp op -> deletes(op.verb()) ? entriesOf(op.node().name(), state) : 0;
            case TxnOp.ServiceOp op ->
                deletes(op.verb()) ? serviceOf(op.service().node(), op.service().id(), state) : 0;
            case TxnOp.CheckOp op ->
                deletes(op.verb()) || fails(op.check())
                    ? endedBy(op.check().node(), op.check().id(), state)
                    : 0;
            case TxnOp.UnknownVerb _ -> 0;
          };
    }
    return rows;
  }

  private static boolean deletes(CatalogVerb verb) {
    return verb == CatalogVerb.DELETE || verb == CatalogVerb.DELETE_CAS;
  }

  private static long keysUnder(Key prefix, StateView state) {
    return count(state.prefix(KvTable.ID, prefix.encoded(), WatchSet.NONE));
  }

  private static long entriesOf(String node, StateView state) {
    return count(state.prefix(CatalogTables.SERVICE_ID, Index.nameKey(node), WatchSet.NONE))
        + count(state.prefix(CatalogTables.CHECK_ID, Index.nameKey(node), WatchSet.NONE))
        + sessionsOf(node, state);
  }

  private static long serviceOf(String node, String serviceId, StateView state) {
    var service = new NodeScopedId(node, serviceId);
    TreeScan<Check> checks = state.all(CatalogTables.CHECK_NODE_SERVICE, service, WatchSet.NONE);
    return AgentlessNode.is(state, node)
        ? sum(checks.stream(), check -> 1 + dependentsOf(check.id(), state))
        : count(checks) + sessionsOf(node, state);
  }

  /// Counts the sessions and locks that the failure or removal of one check may end.
  private static long endedBy(String node, String checkId, StateView state) {
    return AgentlessNode.is(state, node) ? dependentsOf(checkId, state) : sessionsOf(node, state);
  }

  /// Counts the sessions that a failed or removed check of an ordinary node visits, and their
  /// locks. Zero for the virtual node, whose checks visit only [their own][#dependentsOf].
  private static long sessionsOf(String node, StateView state) {
    return AgentlessNode.is(state, node)
        ? 0
        : sum(
            state.all(SessionTable.NODE, node, WatchSet.NONE).stream(),
            session -> 1 + locksOf(session.id(), state));
  }

  /// Counts the sessions that depend on an agentless check, and their locks.
  private static long dependentsOf(String checkId, StateView state) {
    return sum(
        CheckDependent.of(state, checkId).stream(), row -> 1 + locksOf(row.session(), state));
  }

  /// Stops when the sum has reached [#COSTLY].
  private static <T> long sum(Stream<T> items, ToLongFunction<T> rowsOf) {
    long rows = 0;
    for (Iterator<T> rest = items.iterator(); rows < COSTLY && rest.hasNext(); ) {
      rows += rowsOf.applyAsLong(rest.next());
    }
    return rows;
  }

  private static long locksOf(SessionId session, StateView state) {
    return count(state.all(KvTable.SESSION, session, WatchSet.NONE));
  }

  private static long count(TreeScan<?> scan) {
    long rows = 0;
    while (rows < COSTLY && scan.next() != null) {
      rows++;
    }
    return rows;
  }
}

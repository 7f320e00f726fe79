package org.consulkv.server.keyvalue.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.consulkv.server.discovery.catalog.CatalogPermissions;
import org.consulkv.server.discovery.catalog.CatalogWriteAccess;
import org.consulkv.server.discovery.catalog.CheckSecrets;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.keyvalue.kv.HealthVisibility;
import org.consulkv.server.keyvalue.kv.KvPermissions;
import org.consulkv.server.keyvalue.session.SessionPermissions;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.state.txn.TxnOutcome;
import org.consulkv.state.txn.TxnOutcome.Committed;
import org.consulkv.state.txn.TxnOutcome.Failure;
import org.consulkv.state.txn.TxnOutcome.Result;

/// Authorizes the operations of a transaction. A denied write or comparison fails the transaction.
/// Reads are not refused, but results that the caller may not read are left out.
final class TxnPermissions {

  private final Authorizer caller;
  private final StateView state;
  private final CatalogWriteAccess catalog;

  /// @param state the present one, which says whose service an id is
  TxnPermissions(Authorizer caller, StateView state) {
    this.caller = caller;
    this.state = state;
    catalog = new CatalogWriteAccess(caller, state);
  }

  /// The operations that the caller may not do.
  List<Failure> denied(TxnCommand transaction) {
    return denied(transaction, caller, this::permission);
  }

  /// The operations that lock or unlock with a session of another owner. Unlike the owners of
  /// catalog entries, those of sessions do not change while the transaction waits.
  static List<Failure> deniedSessions(Context context, TxnCommand transaction) {
    return denied(
        transaction,
        context.caller().authorizer(),
        operation -> SessionPermissions.toUse(context, usedSession(operation)));
  }

  /// The session with which an operation locks or unlocks; empty if it does neither.
  static String usedSession(TxnOp operation) {
    return operation instanceof TxnOp.KvOp kv
            && (kv.verb() == KvVerb.LOCK || kv.verb() == KvVerb.UNLOCK)
        ? kv.session()
        : "";
  }

  private static List<Failure> denied(
      TxnCommand transaction, Authorizer caller, Function<TxnOp, Permission> needed) {
    List<Failure> failures = new ArrayList<>();
    for (int i = 0; i < transaction.operations().size(); i++) {
      Optional<Denial> denial = needed.apply(transaction.operations().get(i)).denial(caller);
      if (denial.isPresent()) {
        failures.add(new Failure(i, denial.get().message("")));
      }
    }
    return failures;
  }

  /// The owners of catalog entries that [#denied] has relied on.
  List<Ownership> owners() {
    return catalog.owners();
  }

  private Permission permission(TxnOp operation) {
    return switch (operation) {
      case TxnOp.KvOp kv -> {
        Binding binding = kv.binding();
        yield binding == null ? onKey(kv) : onKey(kv).and(KvPermissions.bind(state, binding));
      }
      case TxnOp.NodeOp(var verb, var node) ->
          verb.writes() ? catalog.toWrite(node) : Permission.NONE;
      case TxnOp.ServiceOp(var verb, var service) ->
          verb.writes() ? catalog.toWrite(service.node(), service) : Permission.NONE;
      case TxnOp.CheckOp(var verb, var check) ->
          verb.writes() ? catalog.toWrite(check.node(), check) : Permission.NONE;
      case TxnOp.UnknownVerb _ -> Permission.NONE;
    };
  }

  /// Applies [KvPermissions#confined] to all bindings.
  TxnCommand confined(TxnCommand transaction) {
    if (!transaction.has(it -> it instanceof TxnOp.KvOp kv && kv.binding() != null)) {
      return transaction;
    }
    List<TxnOp> operations = new ArrayList<>(transaction.operations());
    operations.replaceAll(this::confined);
    return new TxnCommand(operations, transaction.branches(), transaction.details());
  }

  private TxnOp confined(TxnOp operation) {
    if (!(operation instanceof TxnOp.KvOp kv)) {
      return operation;
    }
    Binding binding = kv.binding();
    return binding == null ? kv : kv.withBinding(KvPermissions.confined(caller, state, binding));
  }

  private static Permission onKey(TxnOp.KvOp kv) {
    return switch (kv.verb()) {
      case GET, GET_OR_EMPTY, GET_TREE -> Permission.NONE;
      case CHECK_INDEX, CHECK_SESSION, CHECK_LOCK -> Permission.of(Access.READ, kv.key());
      case DELETE_TREE, CHECK_UNLOCKED -> Permission.under(Access.WRITE, kv.key());
      // Consul treats check-not-exists as a write.
      case SET, CAS, LOCK, UNLOCK, DELETE, DELETE_CAS, RENEW, BIND, CHECK_NOT_EXISTS ->
          Permission.of(Access.WRITE, kv.key());
    };
  }

  /// Passes on the results that the caller may read, one at a time. Any thread may call it, and
  /// every call yields the same.
  static <E extends Exception> void forEachReadable(
      Authorizer caller, Committed outcome, TxnResult.Sink<E> sink) throws E {
    for (TxnOutcome.Item item : outcome.results()) {
      boolean wantsMore =
          switch (item) {
            case TxnOutcome.KvTree tree -> passOn(caller, tree, sink);
            case Result result ->
                !mayRead(caller, result) || sink.accept(restricted(caller, result));
          };
      if (!wantsMore) {
        return;
      }
    }
  }

  private static <E extends Exception> boolean passOn(
      Authorizer caller, TxnOutcome.KvTree tree, TxnResult.Sink<E> sink) throws E {
    TreeScan<KvEntry> scan =
        tree.state().prefix(KvTable.ID, tree.prefix().encoded(), WatchSet.NONE);
    for (KvEntry entry = caller.nextReadable(scan);
        entry != null;
        entry = caller.nextReadable(scan)) {
      Result result =
          tree.details()
              ? TxnOutcome.KvResult.withDetails(tree.state(), entry)
              : new TxnOutcome.KvResult(entry);
      if (!sink.accept(restricted(caller, result))) {
        return false;
      }
    }
    return true;
  }

  private static Result restricted(Authorizer caller, Result result) {
    if (result instanceof TxnOutcome.CheckResult(var check)) {
      return new TxnOutcome.CheckResult(CheckSecrets.shown(caller, check));
    }
    return result instanceof TxnOutcome.KvResult(var entry, var details, var health)
            && health != null
        ? new TxnOutcome.KvResult(
            entry, details, HealthVisibility.BRIEF.restrict(caller, entry.key(), health))
        : result;
  }

  private static boolean mayRead(Authorizer caller, Result result) {
    return switch (result) {
      case TxnOutcome.KvResult(var entry, _, _) ->
          caller.allows(Resource.KEY, Access.READ, entry.key().encoded());
      // Omitted like an existing key, so that the response does not reveal whether it exists.
      case TxnOutcome.MissingKeyResult missing ->
          caller.allows(Resource.KEY, Access.READ, missing.key().encoded());
      case TxnOutcome.NodeResult(var node) -> CatalogPermissions.mayRead(caller, node);
      case TxnOutcome.ServiceResult(var service) -> CatalogPermissions.mayRead(caller, service);
      case TxnOutcome.CheckResult(var check) ->
          check.serviceName().isEmpty()
              ? CatalogPermissions.mayReadNode(caller, check.node())
              : caller.allows(Resource.SERVICE, Access.READ, check.serviceName());
    };
  }
}

package org.consulkv.server.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.runtime.Bytes;
import org.consulkv.server.acl.Access;
import org.consulkv.server.acl.Authorizer;
import org.consulkv.server.acl.Resource;
import org.consulkv.server.catalog.CatalogPermissions;
import org.consulkv.state.StateView;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.state.txn.TxnOutcome;
import org.consulkv.state.txn.TxnOutcome.Committed;
import org.consulkv.state.txn.TxnOutcome.Failure;
import org.consulkv.state.txn.TxnOutcome.Result;

/// What a caller may do in a transaction. A denied write or comparison fails the transaction. A key
/// that the caller may not read looks to `get` as if it did not exist; from lists it is left out.
public final class TxnPermissions {
  private static final String DENIED = "Permission denied";

  private final Authorizer caller;
  private final StateView state;

  /// @param state the present one, which says whose service an id is
  public TxnPermissions(Authorizer caller, StateView state) {
    this.caller = caller;
    this.state = state;
  }

  /// The operations that the caller may not do.
  public List<Failure> denied(TxnCommand transaction) {
    List<Failure> failures = new ArrayList<>();
    for (int i = 0; i < transaction.operations().size(); i++) {
      int position = i;
      denied(transaction.operations().get(i))
          .ifPresent(what -> failures.add(new Failure(position, what)));
    }
    return failures;
  }

  private Optional<String> denied(TxnOp operation) {
    return switch (operation) {
      case TxnOp.KvOp kv -> denied(kv);
      case TxnOp.NodeOp(var verb, var node) ->
          unless(
              verb.writes()
                  ? CatalogPermissions.mayWriteNode(caller, node.name())
                  : CatalogPermissions.mayRead(caller, node));
      case TxnOp.ServiceOp(var verb, var service) ->
          unless(
              verb.writes()
                  ? CatalogPermissions.mayWrite(caller, state, service.node(), service)
                  : CatalogPermissions.mayReadNode(caller, service.node()));
      case TxnOp.CheckOp(var verb, var check) ->
          unless(
              verb.writes()
                  ? CatalogPermissions.mayWrite(caller, state, check.node(), check)
                  : CatalogPermissions.mayReadNode(caller, check.node()));
      case TxnOp.UnknownVerb _ -> Optional.empty();
    };
  }

  private static Optional<String> unless(boolean allowed) {
    return allowed ? Optional.empty() : Optional.of(DENIED);
  }

  private Optional<String> denied(TxnOp.KvOp kv) {
    Bytes key = kv.key().encoded();
    return switch (kv.verb()) {
      case GET ->
          caller.allows(Resource.KEY, Access.READ, key)
              ? Optional.empty()
              : Optional.of("key \"" + kv.key().text() + "\" doesn't exist");
      case GET_TREE -> Optional.empty();
      case GET_OR_EMPTY, CHECK_INDEX, CHECK_SESSION, CHECK_NOT_EXISTS, CHECK_LOCK ->
          unless(caller.allows(Resource.KEY, Access.READ, key));
      case DELETE_TREE -> unless(caller.allowsUnder(Resource.KEY, Access.WRITE, key));
      case SET, CAS, LOCK, UNLOCK, DELETE, DELETE_CAS, RENEW ->
          unless(caller.allows(Resource.KEY, Access.WRITE, key));
    };
  }

  /// The outcome without what the caller may not read.
  public TxnOutcome readable(TxnOutcome outcome) {
    return outcome instanceof Committed(var results, var succeeded)
            && !results.stream().allMatch(this::mayRead)
        ? new Committed(results.stream().filter(this::mayRead).toList(), succeeded)
        : outcome;
  }

  private boolean mayRead(Result result) {
    return switch (result) {
      case TxnOutcome.KvResult(var entry, _) ->
          caller.allows(Resource.KEY, Access.READ, entry.key().encoded());
      case TxnOutcome.MissingKeyResult _ -> true;
      case TxnOutcome.NodeResult(var node) -> CatalogPermissions.mayRead(caller, node);
      case TxnOutcome.ServiceResult(var service) -> CatalogPermissions.mayRead(caller, service);
      case TxnOutcome.CheckResult(var check) -> CatalogPermissions.mayRead(caller, check);
    };
  }
}

package org.consulkv.server.discovery.catalog;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.state.txn.TxnOutcome;

/// A check whose status an agent reports with its own token; see [FailCheck] and [RecoverCheck].
interface ReportedCheck extends Action<Void> {
  int MAX_ATTEMPTS = 4;

  String node();

  String checkId();

  /// The name of the service that the check must belong to; empty for the node.
  String service();

  /// As for [CatalogWrites.Change#isEssential].
  @Override
  default boolean isEssential(Context context) {
    return true;
  }

  @Override
  default Permission permission(Context context) {
    return AgentPermissions.toWriteNode(node());
  }

  @Override
  default List<String> resources() {
    return List.of("node:" + node(), "check:" + checkId());
  }

  @Override
  default boolean needsCurrentState(Context context) {
    return true;
  }

  /// Changes the stored row with a check-and-set, so it can neither bring back a removed check nor
  /// undo a concurrent change. Fails with the kind `NOT_FOUND` if there is no such check.
  default CompletableFuture<Void> update(
      Context context, BiFunction<Snapshot, Check, Check> change) {
    return update(context, change, MAX_ATTEMPTS);
  }

  private CompletableFuture<Void> update(
      Context context, BiFunction<Snapshot, Check, Check> change, int attempts) {
    Snapshot state = context.store().snapshot();
    Check stored =
        find(state)
            .orElseThrow(
                () -> new ApiException(ErrorKind.NOT_FOUND, "the catalog has no such check"));
    Check changed = change.apply(state, stored);
    if (changed.equals(stored)) {
      return CompletableFuture.completedFuture(null);
    }
    if (attempts == 0) {
      throw ApiException.refused("nothing was changed: other requests keep changing the check");
    }
    return compareAndSet(context, changed)
        .thenCompose(isSet ->
            isSet
                ? CompletableFuture.completedFuture(null)
                : update(context, change, attempts - 1));
  }

  /// Returns false if the stored check has another ModifyIndex, which is 0 for a missing one.
  static CompletableFuture<Boolean> compareAndSet(Context context, Check check) {
    var command = new TxnCommand(List.of(new TxnOp.CheckOp(CatalogVerb.CAS, check)));
    return context
        .proposer()
        .automatic()
        .propose(command, context.caller().id())
        .thenApply(outcome -> outcome instanceof TxnOutcome.Committed);
  }

  private Optional<Check> find(Snapshot state) {
    String owner = Ownership.of(state, Ownership.Kind.CHECK, node(), checkId()).owner();
    return owner != null && FoldedName.same(owner, service())
        ? state.first(CatalogTables.CHECK_ID, new NodeScopedId(node(), checkId()), WatchSet.NONE)
        : Optional.empty();
  }
}

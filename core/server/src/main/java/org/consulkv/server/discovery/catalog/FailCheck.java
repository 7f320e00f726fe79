package org.consulkv.server.discovery.catalog;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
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

/// Sets an existing check to critical, with an output, and changes nothing else. An agent sends it
/// with its own token when the token of the registration is refused. `node:write` is sufficient,
/// because that permission may already remove every service and check of the node.
///
/// The command is a check-and-set of the stored row, so it can neither bring back a removed check
/// nor undo a concurrent change. Fails with the kind `NOT_FOUND` if there is no such check.
///
/// @param service the name of the service that the check must belong to; empty for the node
public record FailCheck(String node, String checkId, String service, String output)
    implements Action<Void> {
  private static final int MAX_OUTPUT_CHARS = 8_192;
  private static final int MAX_ATTEMPTS = 4;

  /// Creates the operation for a check, with the start of its output.
  public static FailCheck of(Check check) {
    return new FailCheck(
        check.node(),
        check.id(),
        check.serviceName(),
        Quoting.abbreviate(check.output(), MAX_OUTPUT_CHARS - "...".length()));
  }

  @Override
  public void validate() {
    if (output.length() > MAX_OUTPUT_CHARS) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Invalid output of a check: longer than " + MAX_OUTPUT_CHARS + " characters");
    }
  }

  /// As for [CatalogWrites.Change#isEssential].
  @Override
  public boolean isEssential(Context context) {
    return true;
  }

  @Override
  public Permission permission(Context context) {
    return AgentPermissions.toWriteNode(node);
  }

  @Override
  public List<String> resources() {
    return List.of("node:" + node, "check:" + checkId);
  }

  @Override
  public boolean needsCurrentState(Context context) {
    return true;
  }

  @Override
  public CompletableFuture<Void> run(Context context) {
    return propose(context, MAX_ATTEMPTS);
  }

  private CompletableFuture<Void> propose(Context context, int attempts) {
    Check stored =
        find(context.store().snapshot())
            .orElseThrow(
                () -> new ApiException(ErrorKind.NOT_FOUND, "the catalog has no such check"));
    Check failed = stored.withResult(Check.CRITICAL, output);
    if (failed.equals(stored)) {
      return CompletableFuture.completedFuture(null);
    }
    if (attempts == 0) {
      throw ApiException.refused("nothing was changed: other requests keep changing the check");
    }
    var command = new TxnCommand(List.of(new TxnOp.CheckOp(CatalogVerb.CAS, failed)));
    return context
        .proposer()
        .automatic()
        .propose(command, context.caller().id())
        .thenCompose(outcome ->
            outcome instanceof TxnOutcome.Committed
                ? CompletableFuture.completedFuture(null)
                : propose(context, attempts - 1));
  }

  private Optional<Check> find(Snapshot state) {
    String owner = Ownership.of(state, Ownership.Kind.CHECK, node, checkId).owner();
    return owner != null && FoldedName.same(owner, service)
        ? state.first(CatalogTables.CHECK_ID, new NodeScopedId(node, checkId), WatchSet.NONE)
        : Optional.empty();
  }
}

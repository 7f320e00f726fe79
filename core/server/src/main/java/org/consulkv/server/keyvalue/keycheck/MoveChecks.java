package org.consulkv.server.keyvalue.keycheck;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.txn.Rebinding;
import org.consulkv.state.txn.TxnOutcome;

/// Makes keys [follow][Rebinding] a renamed agent. If another machine has taken the former name,
/// the checks stay with that one. It reads all bindings once for each rename, outside the event
/// loop.
public record MoveChecks(String formerNode, String node) implements Action<Void> {
  @Override
  public void validate() {
    if (formerNode.isEmpty() || node.isEmpty() || FoldedName.same(formerNode, node)) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "Invalid rename: needs two different names");
    }
  }

  @Override
  public Permission permission(Context context) {
    return AgentPermissions.toWriteNode(node);
  }

  @Override
  public List<String> resources() {
    return List.of("node:" + formerNode, "node:" + node);
  }

  @Override
  public boolean needsCurrentState(Context context) {
    return true;
  }

  @Override
  public CompletableFuture<Void> run(Context context) {
    return CompletableFuture.completedFuture(Bytes.EMPTY)
        .thenComposeAsync(start -> move(context, start), context.scans());
  }

  /// @param from the encoded key at which to continue
  private CompletableFuture<Void> move(Context context, Bytes from) {
    var rebinding = new Rebinding(this::isFormer, node);
    List<BoundKey> batch = rebinding.nextBatch(context.store().snapshot(), from);
    if (batch.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    // Only now, so that an agent without keys needs no permission for its former name.
    Caller caller = context.caller();
    AgentPermissions.toWriteNode(formerNode)
        .denial(caller.authorizer())
        .ifPresent(denial -> {
          throw caller.denied(denial);
        });
    // The scan may have taken long, and the index of a key does not cover its binding.
    Snapshot state = context.store().snapshot();
    if (!batch.stream().allMatch(row -> isCurrent(state, row))) {
      throw changedMeanwhile();
    }
    // Registering the id under the new name removes the former node.
    if (!hasId(state, node)) {
      throw new ApiException(ErrorKind.REFUSED, "the new name is not in the catalog yet");
    }
    if (hasId(state, formerNode)) {
      return CompletableFuture.completedFuture(null);
    }
    return context
        .proposer()
        .propose(
            rebinding.command(state, batch),
            caller.id(),
            context.author(""),
            rebinding.probeGrants(batch))
        .thenComposeAsync(
            outcome -> {
              if (!(outcome instanceof TxnOutcome.Committed)) {
                throw changedMeanwhile();
              }
              return move(context, batch.getLast().key().encoded());
            },
            context.scans());
  }

  private static boolean isCurrent(Snapshot state, BoundKey row) {
    return state.first(BindingTables.ID, row.key(), WatchSet.NONE).filter(row::equals).isPresent();
  }

  private static ApiException changedMeanwhile() {
    return new ApiException(ErrorKind.CONFLICT, "a key was written meanwhile");
  }

  private static boolean hasId(Snapshot state, String name) {
    return state
        .first(CatalogTables.NODE_NAME, name, WatchSet.NONE)
        .filter(row -> !row.id().isEmpty())
        .isPresent();
  }

  /// The leader may have renamed a node with the reserved name before its agent returned.
  private boolean isFormer(String name) {
    return FoldedName.same(name, formerNode)
        || (AgentlessNode.hasName(formerNode) && name.startsWith(AgentlessNode.RENAMED));
  }
}

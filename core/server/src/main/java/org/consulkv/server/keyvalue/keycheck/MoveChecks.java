package org.consulkv.server.keyvalue.keycheck;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.Index;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.kv.ValueTargets;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.state.txn.TxnOutcome;

/// Gives a renamed agent the checks that it probed under its former name. It binds their keys
/// again, which servers of all releases can apply. If another machine has taken the former name,
/// the checks stay with that one.
public record MoveChecks(String formerNode, String node) implements Action<Void> {
  private static final int BATCH_KEYS = 32;

  @Override
  public void validate() {
    if (formerNode.isEmpty() || node.isEmpty() || FoldedName.same(formerNode, node)) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "Invalid rename: needs two different names");
    }
  }

  @Override
  public Permission permission(Context context) {
    Permission own = AgentPermissions.toWriteNode(node);
    return nextBatch(context.snapshot()).isEmpty()
        ? own
        : own.and(AgentPermissions.toWriteNode(formerNode));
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
    return move(context, context.snapshot());
  }

  private CompletableFuture<Void> move(Context context, Snapshot state) {
    List<TxnOp> batch = nextBatch(state);
    if (batch.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    // Registering the id under the new name removes the former node.
    if (!hasId(state, node)) {
      throw new ApiException(ErrorKind.REFUSED, "the new name is not in the catalog yet");
    }
    if (hasId(state, formerNode)) {
      return CompletableFuture.completedFuture(null);
    }
    return context
        .propose(new TxnCommand(batch))
        .thenComposeAsync(
            outcome -> {
              if (!(outcome instanceof TxnOutcome.Committed)) {
                throw new ApiException(ErrorKind.CONFLICT, "a key was written meanwhile");
              }
              return move(context, context.store().snapshot());
            },
            Thread::startVirtualThread);
  }

  private static boolean hasId(Snapshot state, String name) {
    return state
        .first(CatalogTables.NODE_NAME, name, WatchSet.NONE)
        .filter(row -> !row.id().isEmpty())
        .isPresent();
  }

  private List<TxnOp> nextBatch(Snapshot state) {
    List<TxnOp> batch = new ArrayList<>();
    TreeScan<BoundKey> rows =
        state.prefix(BindingTables.OWN_CHECK, Index.nameKey(formerNode), WatchSet.NONE);
    for (BoundKey row = rows.next();
        row != null && batch.size() < 2 * BATCH_KEYS;
        row = rows.next()) {
      Binding old = row.binding();
      OwnCheck own = Objects.requireNonNull(old.own());
      // Binding a literal `{value}` again would start to probe a value that nobody has authorized.
      if (own.dependsOnNode() && !ValueTargets.isLiteral(row)) {
        long index = KvApply.entry(state, row.key()).orElseThrow().modifyIndex();
        var moved = new Binding(old.checks(), own.withNode(node), old.deleteAfter());
        batch.add(new TxnOp.KvOp(KvVerb.CHECK_INDEX, row.key(), Bytes.EMPTY, 0, index, ""));
        batch.add(new TxnOp.KvOp(KvVerb.BIND, row.key(), Bytes.EMPTY, 0, 0, "").withBinding(moved));
      }
    }
    return batch;
  }
}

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
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Binding.CheckRef;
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

/// Makes keys follow a renamed agent: the checks that it probed under its former name, and the
/// checks of its node that keys name. It binds those keys again. If another machine has taken the
/// former name, the checks stay with that one.
///
/// No index has the nodes of named checks, so this reads all bindings, outside the event loop. That
/// happens once for each rename.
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
    List<BoundKey> batch = nextBatch(context.store().snapshot(), from);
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
        .propose(rebind(state, batch), caller.id(), context.author(""), probeGrants(batch))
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

  private List<BoundKey> nextBatch(Snapshot state, Bytes from) {
    List<BoundKey> batch = new ArrayList<>();
    TreeScan<BoundKey> rows = state.everything(BindingTables.ID, WatchSet.NONE);
    rows.skipTo(from);
    for (BoundKey row = rows.next(); row != null && batch.size() < BATCH_KEYS; row = rows.next()) {
      // Binding these again would start an unauthorized probe.
      boolean isStopped = row.isSuspended() || ValueTargets.isLiteral(row);
      if (!isStopped && !moved(row.binding()).equals(row.binding())) {
        batch.add(row);
      }
    }
    return batch;
  }

  private Binding moved(Binding old) {
    List<CheckRef> checks =
        old.checks().stream()
            .map(
                ref -> isFormer(ref.node()) ? new CheckRef(node, ref.id(), ref.onlyService()) : ref)
            .toList();
    OwnCheck own = old.own();
    if (own != null && own.dependsOnNode() && isFormer(own.node())) {
      own = own.withNode(node);
    }
    return new Binding(checks, own, old.deleteAfter());
  }

  private boolean isFormer(String name) {
    return FoldedName.same(name, formerNode);
  }

  private TxnCommand rebind(Snapshot state, List<BoundKey> batch) {
    List<TxnOp> ops = new ArrayList<>();
    for (BoundKey row : batch) {
      long index = KvApply.entry(state, row.key()).orElseThrow().modifyIndex();
      ops.add(new TxnOp.KvOp(KvVerb.CHECK_INDEX, row.key(), Bytes.EMPTY, 0, index, ""));
      ops.add(
          new TxnOp.KvOp(KvVerb.BIND, row.key(), Bytes.EMPTY, 0, 0, "")
              .withBinding(moved(row.binding())));
    }
    return new TxnCommand(ops);
  }

  /// A key that names a check of this node may have its value probed from anywhere. The caller
  /// needs no permission for that probe, because neither it nor the value changes.
  private List<Ownership> probeGrants(List<BoundKey> batch) {
    return batch.stream()
        .filter(ValueTargets::followsValue)
        .map(row -> Ownership.ofProbes(Objects.requireNonNull(moved(row.binding()).own()).node()))
        .distinct()
        .toList();
  }
}

package org.consulkv.server.discovery.membership;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.state.Index;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.txn.Rebinding;
import org.consulkv.state.txn.TxnOutcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Renames an ordinary node that was stored with the name of the [AgentlessNode], in a data
/// directory or in a snapshot. It keeps its services and checks, and keys follow it. As in any
/// rename, its sessions end.
///
/// The old node is removed last, and the new name depends only on it, so a rename that was
/// interrupted can be repeated.
record ReservedNodeRename(Supplier<Snapshot> snapshots, CommandProposer writes) {
  private static final Logger LOG = LoggerFactory.getLogger(ReservedNodeRename.class);

  /// Does nothing if there is no such node.
  CompletableFuture<Void> run() {
    Snapshot state = snapshots.get();
    Node old = AgentlessNode.conflictingNode(state).orElse(null);
    if (old == null) {
      return CompletableFuture.completedFuture(null);
    }
    String name = AgentlessNode.RENAMED + old.createIndex();
    // Taking the id removes the old node.
    CatalogCommand removal =
        old.id().isEmpty()
            ? new CatalogCommand.Deregister(old.name(), "", "")
            : register(old.withId(old.id(), name), Optional.empty(), List.of());
    return copy(state, old.withId("", name))
        .thenCompose(_ -> rebind(new Rebinding(AgentlessNode::hasName, name), Bytes.EMPTY))
        .thenCompose(_ -> propose(removal))
        .thenRun(() ->
            LOG.atWarn()
                .addKeyValue("node", old.name())
                .addKeyValue("new_name", name)
                .log("renamed a node, because its name is reserved for agentless instances"));
  }

  private CompletableFuture<Void> copy(Snapshot state, Node copy) {
    Bytes old = Index.nameKey(AgentlessNode.NAME);
    CompletableFuture<Void> done = propose(register(copy, Optional.empty(), List.of()));
    for (Service service : state.prefix(CatalogTables.SERVICE_ID, old, WatchSet.NONE).toList()) {
      Service moved = service.toBuilder().node(copy.name()).build();
      done = done.thenCompose(_ -> propose(register(copy, Optional.of(moved), List.of())));
    }
    for (Check check : state.prefix(CatalogTables.CHECK_ID, old, WatchSet.NONE).toList()) {
      Check moved = check.withId(copy.name(), check.id());
      done = done.thenCompose(_ -> propose(register(copy, Optional.empty(), List.of(moved))));
    }
    return done;
  }

  private CompletableFuture<Void> rebind(Rebinding rebinding, Bytes from) {
    Snapshot state = snapshots.get();
    List<BoundKey> batch = rebinding.nextBatch(state, from);
    if (batch.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return writes
        .propose(
            rebinding.command(state, batch),
            CallerId.SYSTEM,
            CommandProposer.NO_AUTHOR,
            rebinding.probeGrants(batch))
        .thenCompose(outcome ->
            outcome instanceof TxnOutcome.Committed
                ? rebind(rebinding, batch.getLast().key().encoded())
                : CompletableFuture.failedFuture(failure("a key was written meanwhile")));
  }

  private static CatalogCommand register(Node node, Optional<Service> service, List<Check> checks) {
    return new CatalogCommand.Register(node, false, service, checks);
  }

  private CompletableFuture<Void> propose(CatalogCommand step) {
    return writes
        .proposeAsLeader(step)
        .thenAccept(outcome -> {
          if (outcome instanceof Outcome.Failed failed) {
            throw failure(failed.message());
          }
        });
  }

  private static ApiException failure(String reason) {
    return ApiException.refused("failed to rename the node " + AgentlessNode.NAME + ": " + reason);
  }
}

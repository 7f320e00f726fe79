package org.consulkv.server.discovery.membership;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.loop.PeriodicTask.Round;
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
record ReservedNodeRename(Supplier<Snapshot> snapshots, CommandProposer writes, Round round) {
  private static final Logger LOG = LoggerFactory.getLogger(ReservedNodeRename.class);

  /// Does nothing if there is no such node.
  void run() {
    Snapshot state = snapshots.get();
    Node old = AgentlessNode.conflictingNode(state).orElse(null);
    if (old == null) {
      return;
    }
    String name = AgentlessNode.RENAMED + old.createIndex();
    // Taking the id removes the old node.
    CatalogCommand removal =
        old.id().isEmpty()
            ? new CatalogCommand.Deregister(old.name(), "", "")
            : register(old.withId(old.id(), name), Optional.empty(), List.of());
    copy(state, old.withId("", name));
    rebind(new Rebinding(AgentlessNode::hasName, name));
    propose(removal);
    LOG.atWarn()
        .addKeyValue("node", old.name())
        .addKeyValue("new_name", name)
        .log("renamed a node, because its name is reserved for agentless instances");
  }

  private void copy(Snapshot state, Node copy) {
    Bytes old = Index.nameKey(AgentlessNode.NAME);
    propose(register(copy, Optional.empty(), List.of()));
    for (Service service : state.prefix(CatalogTables.SERVICE_ID, old, WatchSet.NONE).toList()) {
      propose(
          register(copy, Optional.of(service.toBuilder().node(copy.name()).build()), List.of()));
    }
    for (Check check : state.prefix(CatalogTables.CHECK_ID, old, WatchSet.NONE).toList()) {
      propose(register(copy, Optional.empty(), List.of(check.withId(copy.name(), check.id()))));
    }
  }

  private void rebind(Rebinding rebinding) {
    for (Bytes from = Bytes.EMPTY; ; ) {
      Snapshot state = snapshots.get();
      List<BoundKey> batch = rebinding.nextBatch(state, from);
      if (batch.isEmpty()) {
        return;
      }
      Outcome outcome =
          round.await(() ->
              writes.propose(
                  rebinding.command(state, batch),
                  CallerId.SYSTEM,
                  CommandProposer.NO_AUTHOR,
                  rebinding.probeGrants(batch)));
      if (!(outcome instanceof TxnOutcome.Committed)) {
        throw failure("a key was written meanwhile");
      }
      from = batch.getLast().key().encoded();
    }
  }

  private static CatalogCommand register(Node node, Optional<Service> service, List<Check> checks) {
    return new CatalogCommand.Register(node, false, service, checks);
  }

  private void propose(CatalogCommand step) {
    if (round.await(() -> writes.proposeAsLeader(step)) instanceof Outcome.Failed failed) {
      throw failure(failed.message());
    }
  }

  private static ApiException failure(String reason) {
    return ApiException.refused("failed to rename the node " + AgentlessNode.NAME + ": " + reason);
  }
}

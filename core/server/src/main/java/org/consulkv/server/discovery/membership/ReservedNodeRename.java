package org.consulkv.server.discovery.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
import org.consulkv.state.radix.WatchSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Renames an ordinary node that was stored with the name of the [AgentlessNode], in a data
/// directory or in a snapshot. It keeps its services and checks. As in any rename, its sessions
/// end.
///
/// The old node is removed last, and the new name depends only on it, so a rename that was
/// interrupted can be repeated.
final class ReservedNodeRename {
  private static final Logger LOG = LoggerFactory.getLogger(ReservedNodeRename.class);

  private ReservedNodeRename() {}

  /// Does nothing if there is no such node.
  static CompletableFuture<?> run(Snapshot state, CommandProposer writes) {
    CompletableFuture<?> done = CompletableFuture.completedFuture(null);
    Node old = AgentlessNode.conflictingNode(state).orElse(null);
    if (old == null) {
      return done;
    }
    String name = "agentless-renamed-" + old.createIndex();
    for (CatalogCommand step : steps(state, old, name)) {
      done =
          done.thenCompose(_ -> writes.proposeAsLeader(step))
              .thenAccept(ReservedNodeRename::requireDone);
    }
    return done.thenRun(() ->
        LOG.atWarn()
            .addKeyValue("node", old.name())
            .addKeyValue("new_name", name)
            .log("renamed a node, because its name is reserved for agentless instances"));
  }

  private static List<CatalogCommand> steps(Snapshot state, Node old, String name) {
    Node renamed = old.withId(old.id(), name);
    // Taking the id removes the old node.
    Node copy = old.withId("", name);
    List<CatalogCommand> steps = new ArrayList<>();
    for (Service service :
        state.prefix(CatalogTables.SERVICE_ID, Index.nameKey(old.name()), WatchSet.NONE).toList()) {
      steps.add(
          new CatalogCommand.Register(
              copy, false, Optional.of(service.toBuilder().node(name).build()), List.of()));
    }
    for (Check check :
        state.prefix(CatalogTables.CHECK_ID, Index.nameKey(old.name()), WatchSet.NONE).toList()) {
      steps.add(
          new CatalogCommand.Register(
              copy, false, Optional.empty(), List.of(check.withId(name, check.id()))));
    }
    steps.add(new CatalogCommand.Register(renamed, false, Optional.empty(), List.of()));
    if (old.id().isEmpty()) {
      steps.add(new CatalogCommand.Deregister(old.name(), "", ""));
    }
    return steps;
  }

  private static void requireDone(Outcome outcome) {
    if (outcome instanceof Outcome.Failed failed) {
      throw ApiException.refused(
          "failed to rename the node " + AgentlessNode.NAME + ": " + failed.message());
    }
  }
}

package org.consulkv.server.discovery.catalog;

import java.util.List;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;

/// The reads with which an agent compares its registrations with the catalog.
public final class SyncReads {
  private SyncReads() {}

  /// A node with its services and checks. A caller that may not read the node gets nothing. This is
  /// no error, so that its agent continues and registers services that have tokens of their own.
  public record View(String node) implements Read<CatalogView> {
    private static final ResultFilter<CatalogView> READABLE =
        ResultFilter.of(
            (caller, view) ->
                view.node().filter(node -> CatalogPermissions.mayRead(caller, node)).isEmpty()
                    ? CatalogView.EMPTY
                    : new CatalogView(
                        view.node(),
                        ResultFilter.readable(caller, view.services(), CatalogPermissions::mayRead),
                        ResultFilter.readable(caller, view.checks(), CatalogPermissions::mayRead)),
            Resource.NODE,
            Resource.SERVICE);

    /// As for [CatalogWrites.Change#isEssential].
    @Override
    public boolean isEssential(Context context) {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public ResultFilter<CatalogView> filter() {
      return CheckSecrets.guarding(READABLE);
    }

    @Override
    public Indexed<CatalogView> evaluate(ReadContext context) {
      var found = CatalogQueries.node(context.snapshot(), context.watches(), node);
      var checks = CatalogQueries.nodeChecks(context.snapshot(), context.watches(), node);
      return new Indexed<>(
          Math.max(found.index(), checks.index()),
          new CatalogView(
              found.value().map(NodeServices::node),
              found.value().map(NodeServices::services).orElse(List.of()),
              CheckSecrets.checks(context.authorizer(), checks.value())));
    }
  }

  /// Whether a node exists, with the ModifyIndex of its entry or its `serfHealth` check. Services
  /// and other checks do not count.
  public record NodeEntry(String node) implements Read<Boolean> {
    /// It is a part of the sync of an agent.
    @Override
    public boolean hasPriority(Context context) {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return AgentPermissions.toReadNode(node);
    }

    @Override
    public ResultFilter<Boolean> filter() {
      return ResultFilter.none();
    }

    @Override
    public Indexed<Boolean> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      long health =
          state
              .first(
                  CatalogTables.CHECK_ID,
                  new NodeScopedId(node, Check.SERF_HEALTH),
                  context.watches())
              .map(Check::modifyIndex)
              .orElse(0L);
      return state
          .first(CatalogTables.NODE_NAME, node, context.watches())
          .map(Node::modifyIndex)
          .map(index -> state.indexed(Math.max(index, health), true))
          .orElseGet(() -> state.indexed(state.lastIndex(CatalogTables.NODES), false));
    }
  }
}

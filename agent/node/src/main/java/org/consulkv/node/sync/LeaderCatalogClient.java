package org.consulkv.node.sync;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.consulkv.node.local.CatalogView;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.Server;
import org.consulkv.server.access.Caller;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.blocking.ParkedQuery;
import org.consulkv.server.blocking.Waiter;
import org.consulkv.server.catalog.CatalogWrites;
import org.consulkv.server.coordinate.CoordinateOperations;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.log.Consistency;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.state.radix.WatchSet;

/// Accesses the catalog of this server. Changes succeed only while it is the leader.
public final class LeaderCatalogClient implements CatalogClient {
  private final Server server;

  public LeaderCatalogClient(Server server) {
    this.server = server;
  }

  @Override
  public CompletableFuture<CatalogView> view(String node) {
    return server.reads().barrier(Consistency.DEFAULT).thenApply(_ -> read(node));
  }

  CatalogView read(String node) {
    Snapshot snapshot = server.reads().snapshot();
    Optional<NodeServices> found = CatalogQueries.node(snapshot, WatchSet.NONE, node).value();
    List<Check> checks = CatalogQueries.nodeChecks(snapshot, WatchSet.NONE, node).value();
    return new CatalogView(
        found.map(NodeServices::node), found.map(NodeServices::services).orElse(List.of()), checks);
  }

  @Override
  public CompletableFuture<Long> awaitEntryChange(String node, long index) {
    return await(new NodeEntryQuery(node), index, Indexed::index);
  }

  @Override
  public CompletableFuture<Indexed<List<ConfigEntry>>> awaitProxyDefaults(long index) {
    return await(new ProxyDefaultsQuery(), index, found -> found);
  }

  private <T, R> CompletableFuture<R> await(
      BlockingQuery<T> query, long index, Function<Indexed<T>, R> toResult) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    ParkedQuery parked =
        server
            .blockingQueries()
            .ask(
                query,
                index,
                new Waiter<T>() {
                  @Override
                  public Executor executor() {
                    return Runnable::run;
                  }

                  @Override
                  public void answer(Indexed<T> found) {
                    answer.complete(toResult.apply(found));
                  }

                  @Override
                  public void fail(RuntimeException failure) {
                    answer.completeExceptionally(failure);
                  }
                });
    var _ = answer.whenComplete((_, _) -> parked.cancel());
    return answer;
  }

  @Override
  public CompletableFuture<Void> change(CatalogCommand command, String token) {
    return server.withToken(token, () -> propose(command, token));
  }

  private CompletableFuture<Void> propose(CatalogCommand command, String token) {
    try {
      return server.operations().run(caller(token), new CatalogWrites.Change(command, true));
    } catch (ApiException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private Caller caller(String token) {
    return Caller.of(
        () -> server.aclResolver().resolve(server.reads().snapshot(), token), AuditTrail.NONE);
  }

  /// Does nothing if the token does not permit it.
  @Override
  public void updateCoordinate(NodeCoordinate coordinate, String token) {
    var _ =
        server
            .aclResolver()
            .load(server.reads().snapshot(), token)
            .thenCompose(_ ->
                server
                    .operations()
                    .run(caller(token), new CoordinateOperations.Update(coordinate, true)));
  }

  /// Whether a node exists, with the ModifyIndex of its entry or its `serfHealth` check. Services
  /// and other checks do not count.
  record NodeEntryQuery(String node) implements BlockingQuery<Boolean> {
    @Override
    public Indexed<Boolean> evaluate(Snapshot snapshot, WatchSet watches) {
      long health =
          snapshot
              .first(CatalogTables.CHECK_ID, new NodeScopedId(node, Check.SERF_HEALTH), watches)
              .map(Check::modifyIndex)
              .orElse(0L);
      return snapshot
          .first(CatalogTables.NODE_NAME, node, watches)
          .map(Node::modifyIndex)
          .map(index -> snapshot.indexed(Math.max(index, health), true))
          .orElseGet(() -> snapshot.indexed(snapshot.lastIndex(CatalogTables.NODES), false));
    }
  }
}

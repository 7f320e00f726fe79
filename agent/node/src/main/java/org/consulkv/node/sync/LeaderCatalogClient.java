package org.consulkv.node.sync;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.node.local.CatalogCheckSource;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.discovery.catalog.CatalogWrites;
import org.consulkv.server.discovery.catalog.SyncReads;
import org.consulkv.server.discovery.coordinate.CoordinateOperations;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.mesh.configentry.ProxyDefaultsRead;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.coordinate.NodeCoordinate;

/// Accesses the catalog of this server for its own agent, which may read all of it. Changes succeed
/// only while the server is the leader.
public final class LeaderCatalogClient implements CatalogClient {
  private final Server server;

  public LeaderCatalogClient(Server server) {
    this.server = server;
  }

  @Override
  public CompletableFuture<CatalogView> view(String node) {
    return server
        .gateway()
        .read(Envelope.ofSystem(), new SyncReads.View(node), QueryOptions.DEFAULT)
        .thenApply(Indexed::value);
  }

  @Override
  public CompletableFuture<Long> awaitEntryChange(String node, long index) {
    var wait = await(new SyncReads.NodeEntry(node), index);
    CompletableFuture<Long> changed = wait.thenApply(Indexed::index);
    var _ = changed.whenComplete((_, _) -> wait.cancel(false));
    return changed;
  }

  @Override
  public CompletableFuture<Indexed<List<ConfigEntry>>> awaitProxyDefaults(long index) {
    return await(new ProxyDefaultsRead(), index);
  }

  private <T> CompletableFuture<Indexed<T>> await(Read<T> read, long index) {
    return server
        .gateway()
        .read(
            Envelope.ofSystem(),
            read,
            QueryOptions.STALE.blocking(index, CatalogCheckSource.MAX_WAIT));
  }

  @Override
  public CompletableFuture<Void> change(CatalogCommand command, String token) {
    return change(CallWorkers.envelope(token, RpcPeer.SELF), command);
  }

  CompletableFuture<Void> change(Envelope envelope, CatalogCommand command) {
    return server.gateway().execute(envelope, new CatalogWrites.Change(command, true));
  }

  /// Does nothing if the token does not permit it.
  @Override
  public void updateCoordinate(NodeCoordinate coordinate, String token) {
    var _ =
        server
            .gateway()
            .execute(
                CallWorkers.envelope(token), new CoordinateOperations.Update(coordinate, true));
  }
}

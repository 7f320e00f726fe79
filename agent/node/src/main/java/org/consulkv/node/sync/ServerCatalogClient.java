package org.consulkv.node.sync;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.node.router.Router;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.catalog.CatalogResources;
import org.consulkv.server.catalog.CatalogView;
import org.consulkv.server.error.UnusableStateException;
import org.consulkv.state.Command;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.coordinate.NodeCoordinate;

/// Accesses the catalog of a cluster from one of its servers: reads are local unless it is sick,
/// changes go to the leader.
///
/// Threading: thread-safe.
public final class ServerCatalogClient implements CatalogClient {
  private final LeaderCatalogClient local;
  private final RemoteCatalogClient remote;
  private final Router router;
  private final CallAudit audit;

  /// @param token returns the secret of the agent's token, for reads on other servers
  public ServerCatalogClient(
      Server server, Router router, CallAudit audit, Supplier<String> token) {
    remote = new RemoteCatalogClient(router, token);
    this.audit = audit;
    local = new LeaderCatalogClient(server);
    this.router = router;
  }

  @Override
  public CompletableFuture<CatalogView> view(String node) {
    return UnusableStateException.orElse(local.view(node), () -> remote.view(node));
  }

  @Override
  public CompletableFuture<Long> awaitEntryChange(String node, long index) {
    return UnusableStateException.orElse(
        local.awaitEntryChange(node, index), () -> remote.awaitEntryChange(node, index));
  }

  @Override
  public CompletableFuture<Indexed<List<ConfigEntry>>> awaitProxyDefaults(long index) {
    return local.awaitProxyDefaults(index);
  }

  @Override
  public CompletableFuture<Void> change(CatalogCommand command, String token) {
    return change(RpcPeer.SELF, command, token, false);
  }

  /// Makes a change for an agent, and records it in the audit log.
  ///
  /// @param onlyHere whether it must not be forwarded
  CompletableFuture<Void> change(
      RpcPeer peer, CatalogCommand command, String token, boolean onlyHere) {
    String operation = command instanceof CatalogCommand.Register ? "register" : "deregister";
    return audit.run(
        new CallAudit.Call(
            CatalogCalls.CHANGE.name(), operation, peer, token, () -> CatalogResources.of(command)),
        trail -> onlyHere ? local.change(command, token, trail) : onLeader(command, token, trail));
  }

  private CompletableFuture<Void> onLeader(CatalogCommand command, String token, AuditTrail trail) {
    if (router.leads()) {
      return local.change(command, token, trail);
    }
    return toLeader(command, token)
        .thenCompose(answered ->
            answered
                ? CompletableFuture.completedFuture(null)
                : local.change(command, token, trail));
  }

  @Override
  public void updateCoordinate(NodeCoordinate coordinate, String token) {
    if (router.leads()) {
      local.updateCoordinate(coordinate, token);
    } else {
      var _ = toLeader(new CoordinateCommand.Update(java.util.List.of(coordinate)), token);
    }
  }

  /// Returns whether the leader made the change; false if this server has become the leader.
  private CompletableFuture<Boolean> toLeader(Command command, String token) {

    return router
        .toLeader(RemoteCatalogClient.changeCall(router, command, true, token))
        .thenApply(answer -> {
          answer.ifPresent(RemoteCatalogClient::requireAllowed);
          return answer.isPresent();
        });
  }
}

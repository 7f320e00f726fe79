package org.consulkv.node.sync;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.node.fence.FencedWriter;
import org.consulkv.node.fence.LeaderFences;
import org.consulkv.node.router.Router;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.CatalogResources;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.engine.error.UnusableStateException;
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
  private final LeaderFences fences;
  private final FencedWriter writer;

  /// @param token returns the secret of the agent's token, for reads on other servers
  public ServerCatalogClient(
      Server server,
      Router router,
      CallAudit audit,
      Supplier<String> token,
      LeaderFences fences,
      FencedWriter writer) {
    remote = new RemoteCatalogClient(router, token, writer);
    this.fences = fences;
    this.writer = writer;
    this.audit = audit;
    local = new LeaderCatalogClient(server);
    this.router = router;
  }

  @Override
  public CompletableFuture<CatalogView> view(String node) {
    return writer
        .settled()
        .thenCompose(_ -> UnusableStateException.orElse(local.view(node), () -> remote.view(node)));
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
    return writer.write(fence -> change(RpcPeer.SELF, command, token, fence, false));
  }

  /// Makes a change for an agent, and records it in the audit log.
  ///
  /// @param onlyHere whether it must not be forwarded
  CompletableFuture<Void> change(
      RpcPeer peer, CatalogCommand command, String token, long fence, boolean onlyHere) {
    String operation = command instanceof CatalogCommand.Register ? "register" : "deregister";
    return audit.run(
        new CallAudit.Call(
            CatalogCalls.CHANGE.name(), operation, peer, token, () -> CatalogResources.of(command)),
        trail ->
            onlyHere || router.leads()
                ? here(command, token, fence, trail)
                : forward(command, token, fence, trail));
  }

  private CompletableFuture<Void> forward(
      CatalogCommand command, String token, long fence, AuditTrail trail) {
    return toLeader(command, token, fence)
        .thenCompose(answered ->
            answered
                ? CompletableFuture.completedFuture(null)
                : here(command, token, fence, trail));
  }

  private CompletableFuture<Void> here(
      CatalogCommand command, String token, long fence, AuditTrail trail) {
    String node =
        switch (command) {
          case CatalogCommand.Register register -> register.node().name();
          case CatalogCommand.Deregister deregister -> deregister.node();
        };
    return fences.admit(node, fence, () -> local.change(command, token, trail));
  }

  @Override
  public void updateCoordinate(NodeCoordinate coordinate, String token) {
    if (router.leads()) {
      local.updateCoordinate(coordinate, token);
    } else {
      var _ =
          toLeader(
              new CoordinateCommand.Update(java.util.List.of(coordinate)),
              token,
              LeaderFences.NONE);
    }
  }

  /// Returns whether the leader made the change; false if this server has become the leader.
  private CompletableFuture<Boolean> toLeader(Command command, String token, long fence) {

    return router
        .toLeader(RemoteCatalogClient.changeCall(router, command, true, token, fence))
        .thenApply(answer -> {
          answer.ifPresent(RemoteCatalogClient::requireAllowed);
          return answer.isPresent();
        });
  }
}

package org.consulkv.node.sync;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.node.fence.FencedWriter;
import org.consulkv.node.fence.LeaderFences;
import org.consulkv.node.router.CallForward;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.Router;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.CatalogResources;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.state.Command;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.state.store.CommandCodec;

/// Accesses the catalog of a cluster from one of its servers: reads are local unless it is sick,
/// changes go to the leader.
///
/// Threading: thread-safe.
public final class ServerCatalogClient implements CatalogClient {
  private final LeaderCatalogClient local;
  private final RemoteCatalogClient remote;
  private final Gateway gateway;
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
    gateway = server.gateway();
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
    return writer.write(
        fence -> change(Envelope.ofSystem(), RpcPeer.SELF, command, token, fence, false));
  }

  /// Makes a change for an agent, and records it in the audit log.
  ///
  /// @param onlyHere whether it must not be forwarded
  CompletableFuture<Void> change(
      Envelope arrival,
      RpcPeer peer,
      CatalogCommand command,
      String token,
      long fence,
      boolean onlyHere) {
    String operation = command instanceof CatalogCommand.Register ? "register" : "deregister";
    String node =
        switch (command) {
          case CatalogCommand.Register register -> register.node().name();
          case CatalogCommand.Deregister deregister -> deregister.node();
        };
    return audit.run(
        new CallAudit.Call(
            CatalogCalls.CHANGE.name(), operation, peer, token, () -> CatalogResources.of(command)),
        trail ->
            onLeader(
                arrival,
                command,
                token,
                fence,
                onlyHere,
                () ->
                    fences.admit(
                        node,
                        fence,
                        () ->
                            local.change(
                                CallWorkers.envelope(token, peer).auditedBy(trail), command))));
  }

  @Override
  public void updateCoordinate(NodeCoordinate coordinate, String token) {
    updateCoordinate(Envelope.ofSystem(), coordinate, token, false);
  }

  /// Reports no failure, because the next coordinate follows soon.
  void updateCoordinate(
      Envelope arrival, NodeCoordinate coordinate, String token, boolean onlyHere) {
    var _ =
        onLeader(
            arrival,
            new CoordinateCommand.Update(List.of(coordinate)),
            token,
            LeaderFences.NONE,
            onlyHere,
            () -> {
              local.updateCoordinate(coordinate, token);
              return CompletableFuture.completedFuture(null);
            });
  }

  private CompletableFuture<Void> onLeader(
      Envelope arrival,
      Command command,
      String token,
      long fence,
      boolean onlyHere,
      Supplier<CompletableFuture<Void>> here) {
    return CallForward.onLeader(
        gateway,
        arrival,
        router,
        onlyHere
            ? null
            : () ->
                RemoteCatalogClient.changeCall(
                    router, CommandCodec.encode(command), true, token, fence),
        answer ->
            CompletableFuture.completedFuture(answer)
                .thenAccept(RemoteCatalogClient::requireAllowed),
        here);
  }
}

package org.consulkv.node.sync;

import static org.consulkv.node.sync.CatalogCalls.HELD;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.local.CriticalServiceReaper;
import org.consulkv.node.router.CallForward;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.node.sync.CatalogCalls.HeldQuery;
import org.consulkv.node.sync.CatalogCalls.HeldResult;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.removal.RemovalOperations.Held;
import org.consulkv.server.discovery.removal.RemovalOperations.HeldServices;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.permission.PermissionDeniedException;

/// Asks the leader whether this agent may deregister critical services. On a server, it also
/// answers other agents.
///
/// @param server empty on a client agent
/// @param token returns the secret of the agent's token
public record RemovalClient(
    String node,
    CatalogClient catalog,
    Router router,
    Optional<Server> server,
    Supplier<String> token)
    implements CriticalServiceReaper.Leader {
  /// Servers of every release confirm this read with the leader, and refuse it to no token.
  @Override
  public CompletableFuture<?> reach() {
    return catalog.view(node);
  }

  @Override
  public CompletableFuture<Held> held(List<String> services) {
    var query = new HeldQuery(services, token.get(), false);
    return server.isPresent()
        ? onLeader(server.get(), router, query, Envelope.ofSystem(), Envelope.ofSystem())
        : router.toServer(call(router, query)).thenApply(RemovalClient::decode);
  }

  /// Registers the handler for the calls of other agents.
  public static void addMethod(RpcMethods methods, Server server, Router router) {
    methods.on(
        HELD.name(),
        request ->
            RpcErrors.translate(() -> {
              HeldQuery query = HELD.decodeRequest(request);
              Envelope arrival = CallWorkers.envelope(query.token()).limitedAs(HELD.name(), false);
              return onLeader(server, router, query, arrival, CallWorkers.envelope(query.token()))
                  .thenApply(held ->
                      HELD.encodeResponse(
                          new HeldResult(held.services(), held.maxHold().toMillis())));
            }));
  }

  private static CompletableFuture<Held> onLeader(
      Server server, Router router, HeldQuery query, Envelope arrival, Envelope caller) {
    var forwarded = new HeldQuery(query.services(), query.token(), true);
    var operation = new HeldServices(query.services());
    Envelope anonymous = CallWorkers.envelope("");
    return CallForward.onLeader(
        server.gateway(),
        arrival,
        router,
        query.onlyLeader() ? null : () -> call(router, forwarded),
        answer -> CompletableFuture.completedFuture(answer).thenApply(RemovalClient::decode),
        () ->
            server
                .gateway()
                .execute(caller, operation)
                // An unknown token counts as none.
                .exceptionallyCompose(failure ->
                    PermissionDeniedException.isDenial(AsyncErrors.cause(failure))
                        ? server.gateway().execute(anonymous, operation)
                        : CompletableFuture.failedFuture(failure)));
  }

  private static RoutedCall call(Router router, HeldQuery query) {
    return new RoutedCall(
        HELD.name(), HELD.encodeRequest(query), true, RemoteCatalogClient.TIMEOUT, router.nanos());
  }

  private static Held decode(Bytes response) {
    HeldResult result = HELD.decodeResponse(response);
    return new Held(result.services(), Duration.ofMillis(result.maxHoldMillis()));
  }
}

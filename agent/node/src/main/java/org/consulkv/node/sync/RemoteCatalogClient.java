package org.consulkv.node.sync;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.node.local.AliasTarget;
import org.consulkv.node.local.CatalogView;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.ports.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.state.store.CommandCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accesses the catalog of a client agent's servers.
///
/// Threading: thread-safe.
public final class RemoteCatalogClient implements CatalogClient {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteCatalogClient.class);

  /// Limit for an answer, on top of the time that a blocking query may wait.
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Router router;
  private final Supplier<String> token;

  /// @param token returns the secret of the agent's token, which is used for reading
  public RemoteCatalogClient(Router router, Supplier<String> token) {
    this.router = router;
    this.token = token;
  }

  @Override
  public CompletableFuture<CatalogView> view(String node) {
    // Without a token, the name alone, which is all that earlier releases understand.
    Bytes request = token.get().isEmpty() ? Bytes.utf8(node) : query(node, 0);
    return router
        .toServer(routedCall(router, CatalogRpcHandler.VIEW, request, true))
        .thenApply(CatalogViewCodec::decode);
  }

  @Override
  public CompletableFuture<Long> awaitEntryChange(String node, long after) {
    return waiting(
        CatalogRpcHandler.ENTRY,
        query(node, after),
        found -> NodeChecksMessage.decodeAnswer(found).index());
  }

  private Bytes query(String node, long index) {
    return new NodeChecksMessage(new AliasTarget(node, ""), index, token.get()).encoded();
  }

  @Override
  public CompletableFuture<Indexed<List<ConfigEntry>>> awaitProxyDefaults(long index) {
    return waiting(CatalogRpcHandler.PROXY_DEFAULTS, query("", index), ProxyDefaultsQuery::decode);
  }

  /// Sends a blocking query.
  private <T> CompletableFuture<T> waiting(
      String method, Bytes request, Function<Bytes, T> decode) {
    CompletableFuture<Bytes> answer =
        router.toServer(
            new RoutedCall(
                method, request, true, NodeChecksResponder.MAX_WAIT.plus(TIMEOUT), router.nanos()));
    CompletableFuture<T> decoded = answer.thenApply(decode);
    var _ = decoded.whenComplete((_, _) -> answer.cancel(false));
    return decoded;
  }

  @Override
  public CompletableFuture<Void> change(CatalogCommand command, String secret) {
    return send(command, secret);
  }

  @Override
  public void updateCoordinate(NodeCoordinate coordinate, String secret) {
    var _ =
        send(new CoordinateCommand.Update(java.util.List.of(coordinate)), secret)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                LOG.debug("failed to send the network coordinate", failure);
              }
            });
  }

  /// All commands of the catalog are idempotent, so they can be retried.
  private CompletableFuture<Void> send(Command command, String secret) {
    Bytes request = new CatalogChangeMessage(CommandCodec.encode(command), false, secret).encoded();
    return router
        .toServer(routedCall(router, CatalogRpcHandler.CHANGE, request, true))
        .thenAccept(CatalogChangeMessage::requireAllowed);
  }

  static RoutedCall routedCall(Router router, String method, Bytes request, boolean repeatable) {
    return new RoutedCall(method, request, repeatable, TIMEOUT, router.nanos());
  }
}

package org.consulkv.node.sync;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.fence.FencedWriter;
import org.consulkv.node.fence.LeaderFences;
import org.consulkv.node.fence.StaleFenceException;
import org.consulkv.node.local.CatalogCheckSource;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.sync.CatalogCalls.CatalogChange;
import org.consulkv.node.sync.CatalogCalls.EntryIndex;
import org.consulkv.node.sync.CatalogCalls.NodeQuery;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogCodec;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.codec.CallMethod;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.coordinate.CoordinateCodec;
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
  private final FencedWriter writer;
  private final Supplier<String> token;

  /// @param token returns the secret of the agent's token, which is used for reading
  public RemoteCatalogClient(Router router, Supplier<String> token, FencedWriter writer) {
    this.writer = writer;
    this.router = router;
    this.token = token;
  }

  @Override
  public CompletableFuture<CatalogView> view(String node) {
    Bytes request = CatalogCalls.VIEW.encodeRequest(new NodeQuery(node, "", 0, token.get()));
    return writer
        .settled()
        .thenCompose(_ ->
            router.toServer(
                new RoutedCall(CatalogCalls.VIEW.name(), request, true, TIMEOUT, router.nanos())))
        .thenApply(CatalogCalls.VIEW::decodeResponse);
  }

  @Override
  public CompletableFuture<Long> awaitEntryChange(String node, long after) {
    return waiting(CatalogCalls.ENTRY, node, after, EntryIndex::index);
  }

  @Override
  public CompletableFuture<Indexed<List<ConfigEntry>>> awaitProxyDefaults(long index) {
    return waiting(
        CatalogCalls.PROXY_DEFAULTS,
        "",
        index,
        found -> new Indexed<>(found.index(), found.entries()));
  }

  /// Sends a blocking query.
  private <R, T> CompletableFuture<T> waiting(
      CallMethod<NodeQuery, R> method, String node, long index, Function<R, T> toResult) {
    Bytes request = method.encodeRequest(new NodeQuery(node, "", index, token.get()));
    CompletableFuture<Bytes> answer =
        router.toServer(
            new RoutedCall(
                method.name(),
                request,
                true,
                CatalogCheckSource.MAX_WAIT.plus(TIMEOUT),
                router.nanos()));
    CompletableFuture<T> decoded = answer.thenApply(toResult.compose(method::decodeResponse));
    var _ = decoded.whenComplete((_, _) -> answer.cancel(false));
    return decoded;
  }

  @Override
  public CompletableFuture<Void> change(CatalogCommand command, String secret) {
    Bytes encoded = CommandCodec.encodeOneOf(CatalogCodec.COMMANDS, command);
    return writer.write(fence -> send(encoded, secret, fence).thenRun(router::countWrite));
  }

  @Override
  public void updateCoordinate(NodeCoordinate coordinate, String secret) {
    var update = new CoordinateCommand.Update(List.of(coordinate));
    var _ =
        send(CommandCodec.encodeOneOf(CoordinateCodec.COMMANDS, update), secret, LeaderFences.NONE)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                LOG.debug("failed to send the network coordinate", failure);
              }
            });
  }

  private CompletableFuture<Void> send(Bytes command, String secret, long fence) {
    return router
        .toServer(changeCall(router, command, false, secret, fence))
        .thenAccept(RemoteCatalogClient::requireAllowed);
  }

  /// Only [FencedWriter] may repeat a change with a fence, because the first one may still arrive.
  ///
  /// @param onlyLeader whether the receiver must be the leader
  static RoutedCall changeCall(
      Router router, Bytes command, boolean onlyLeader, String secret, long fence) {
    var change = new CatalogChange(command, onlyLeader, secret, fence);
    return new RoutedCall(
        CatalogCalls.CHANGE.name(),
        CatalogCalls.CHANGE.encodeRequest(change),
        fence == LeaderFences.NONE,
        TIMEOUT,
        router.nanos());
  }

  /// @throws ApiException if the response says that the token does not permit the change, or
  ///   exceeds a rate limit
  /// @throws StaleFenceException if it says that the fence is not current
  static void requireAllowed(Bytes response) {
    CatalogCalls.ChangeResult result = CatalogCalls.CHANGE.decodeResponse(response);
    if (result.staleFence()) {
      throw new StaleFenceException();
    }
    String denial = result.denial();
    if (!denial.isEmpty()) {
      throw new ApiException(
          result.limited() ? ErrorKind.TOO_MANY_REQUESTS : ErrorKind.FORBIDDEN, denial);
    }
  }
}

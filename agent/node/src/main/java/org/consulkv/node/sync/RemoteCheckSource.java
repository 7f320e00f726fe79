package org.consulkv.node.sync;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.checks.AliasSource.AliasWatch;
import org.consulkv.checks.AliasSource.Aliased;
import org.consulkv.checks.Probe;
import org.consulkv.node.local.CatalogAliasWatch;
import org.consulkv.node.local.CatalogCheckSource;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.sync.CatalogCalls.AliasedChecks;
import org.consulkv.node.sync.CatalogCalls.NodeQuery;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.state.Indexed;

/// Watches the checks of other nodes for a client agent, with blocking queries on a server.
public record RemoteCheckSource(Router router, Timers timers, RandomSource randomSource)
    implements CatalogCheckSource, CatalogCheckSource.RemoteQuery {
  @Override
  public AliasWatch watch(
      Probe.Alias target, Supplier<String> token, Consumer<Optional<List<Aliased>>> changed) {
    return CatalogAliasWatch.start(
        index -> query(new NodeQuery(target.node(), target.serviceId(), index, token.get())),
        RemoteCheckSource::decode,
        target.node(),
        timers,
        randomSource,
        changed);
  }

  @Override
  public CompletableFuture<Indexed<Optional<List<Aliased>>>> await(
      Probe.Alias target, long index, String token) {
    var call = query(new NodeQuery(target.node(), target.serviceId(), index, token));
    var decoded = call.thenApply(RemoteCheckSource::decode);
    var _ = decoded.whenComplete((_, _) -> call.cancel(false));
    return decoded;
  }

  private CompletableFuture<Bytes> query(NodeQuery query) {
    return router.toServer(
        new RoutedCall(
            CatalogCalls.ALIAS.name(),
            CatalogCalls.ALIAS.encodeRequest(query),
            true,
            MAX_WAIT.plus(RemoteCatalogClient.TIMEOUT),
            router.nanos()));
  }

  private static Indexed<Optional<List<Aliased>>> decode(Bytes response) {
    AliasedChecks found = CatalogCalls.ALIAS.decodeResponse(response);
    return new Indexed<>(
        found.index(), found.exists() ? Optional.of(found.checks()) : Optional.empty());
  }
}

package org.consulkv.node.local;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.base.text.Quoting;
import org.consulkv.checks.AliasSource.AliasWatch;
import org.consulkv.checks.AliasSource.Aliased;
import org.consulkv.checks.CheckStatus;
import org.consulkv.checks.Probe;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.AliasTarget;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.Check;

/// Watches the checks of other nodes in the catalog.
@FunctionalInterface
public interface CatalogCheckSource {
  /// After this time a blocking query of an agent gets the current result.
  Duration MAX_WAIT = Duration.ofMinutes(5);

  int MAX_TEXT_CHARS = 16_384;

  /// Reports the checks of a node or of a service on it, now and after each change, until the watch
  /// is closed; empty if it does not exist. Calls come one at a time.
  ///
  /// @param token returns the secret of the token that must permit reading them
  AliasWatch watch(
      Probe.Alias target, Supplier<String> token, Consumer<Optional<List<Aliased>>> changed);

  /// One blocking query on another server, which can be cancelled.
  @FunctionalInterface
  interface RemoteQuery {
    CompletableFuture<Indexed<Optional<List<Aliased>>>> await(
        Probe.Alias target, long index, String token);
  }

  /// Reads the catalog of this server or, while it is sick, that of another one.
  static CatalogCheckSource of(
      Server server, RemoteQuery remote, Timers timers, RandomSource randomSource) {
    Executor watchers = Thread::startVirtualThread;
    return (target, token, changed) -> {
      var read = new AliasTarget(target.node(), target.serviceId());
      return CatalogAliasWatch.start(
          index -> {
            var query =
                server
                    .gateway()
                    .read(
                        Envelope.of(token.get(), RpcPeer.SELF, watchers),
                        read,
                        QueryOptions.STALE.blocking(index, MAX_WAIT));
            var local =
                query.thenApply(
                    found -> found.map(checks -> checks.map(CatalogCheckSource::aliased)));
            var _ = local.whenComplete((_, _) -> query.cancel(false));
            return UnusableStateException.orElse(
                local, () -> remote.await(target, index, token.get()));
          },
          found -> found,
          target.node(),
          timers,
          randomSource,
          changed);
    };
  }

  /// Converts checks of the catalog, and shortens their texts.
  static List<Aliased> aliased(List<Check> checks) {
    return checks.stream()
        .map(check ->
            new Aliased(
                check.id(),
                Quoting.abbreviate(check.name(), MAX_TEXT_CHARS),
                CheckStatus.of(check.status()).orElse(CheckStatus.CRITICAL),
                Quoting.abbreviate(check.output(), MAX_TEXT_CHARS)))
        .toList();
  }
}

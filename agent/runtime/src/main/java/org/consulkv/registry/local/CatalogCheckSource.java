package org.consulkv.registry.local;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.schedule.AliasSource.AliasWatch;
import org.consulkv.checks.schedule.AliasSource.Aliased;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.server.discovery.catalog.AliasTarget;
import org.consulkv.server.engine.log.QueryOptions;

/// Watches the checks of other nodes in the catalog.
@FunctionalInterface
public interface CatalogCheckSource {

  /// Reports the checks of a node or of a service on it, now and after each change, until the watch
  /// is closed; empty if it does not exist. Calls come one at a time.
  ///
  /// @param token returns the secret of the token that must permit reading them
  AliasWatch watch(
      Probe.Alias target, Supplier<String> token, Consumer<Optional<List<Aliased>>> changed);

  /// Watches with repeated blocking queries.
  static CatalogCheckSource of(Cluster cluster, Timers timers, Backoff backoff) {
    return (target, token, changed) -> {
      var read = new AliasTarget(target.node(), target.serviceId());
      return CatalogAliasWatch.start(
          index -> cluster.read(read, waiting(token, index)),
          target.node(),
          timers,
          backoff,
          changed);
    };
  }

  /// The options of an agent's blocking query on the catalog.
  static CallOptions waiting(Supplier<String> token, long index) {
    return CallOptions.of(token.get(), QueryOptions.STALE.blocking(index, Duration.ofMinutes(5)));
  }
}

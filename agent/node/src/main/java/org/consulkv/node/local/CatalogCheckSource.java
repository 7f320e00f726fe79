package org.consulkv.node.local;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.checks.AliasSource.AliasWatch;
import org.consulkv.checks.AliasSource.Aliased;
import org.consulkv.checks.Probe;
import org.consulkv.ports.Timers;
import org.consulkv.server.Server;

/// Watches the checks of other nodes in the catalog.
@FunctionalInterface
public interface CatalogCheckSource {
  /// Reports the checks of a node or of a service on it, now and after each change, until the watch
  /// is closed; empty if it does not exist. Calls come one at a time.
  ///
  /// @param token returns the secret of the token that must permit reading them
  AliasWatch watch(
      Probe.Alias target, Supplier<String> token, Consumer<Optional<List<Aliased>>> changed);

  /// Reads the catalog of this server.
  static CatalogCheckSource of(Server server, Timers timers) {
    return (target, token, changed) ->
        CatalogAliasWatch.watch(server, timers, token, target, changed);
  }
}

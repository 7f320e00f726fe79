package org.consulkv.server;

import java.util.function.Consumer;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.state.Outcome;
import org.consulkv.state.store.Store;

/// Everything that a [Server] is created from.
///
/// @param log applies its commands to `store`
record ServerDependencies(
    ReplicatedLog<Outcome> log,
    Store store,
    Clock clock,
    Timers timers,
    RandomSource random,
    ProcessResources resources,
    ServerConfig config,
    ClusterContext context) {

  /// Hides the commands that the log replays at the start: they are old, and must start no timer.
  <T> Consumer<T> unlessLoading(Consumer<T> observer) {
    return event -> {
      if (!log.health().startup().isLoading()) {
        observer.accept(event);
      }
    };
  }
}

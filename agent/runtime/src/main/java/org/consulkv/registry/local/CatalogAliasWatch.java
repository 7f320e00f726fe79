package org.consulkv.registry.local;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.consulkv.checks.schedule.AliasSource;
import org.consulkv.checks.schedule.AliasSource.Aliased;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.WatchLoop;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.Check;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches the checks of another node in the catalog with repeated blocking queries. A target that
/// the token may not read counts as missing. Other failures say nothing about the target, so the
/// alias check keeps its status, also through an outage of the servers.
///
/// Threading: answers arrive one at a time, on virtual threads unless the first is immediate.
final class CatalogAliasWatch {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private CatalogAliasWatch() {}

  /// @param query starts a blocking query after an index; cancelling its future ends it
  static AliasSource.AliasWatch start(
      LongFunction<CompletableFuture<Indexed<Optional<List<Check>>>>> query,
      String node,
      Timers timers,
      Backoff backoff,
      Consumer<Optional<List<Aliased>>> changed) {
    PeriodicTask task =
        WatchLoop.of(
            "alias_watch",
            timers,
            backoff,
            query,
            found -> {
              changed.accept(
                  found
                      .value()
                      .map(checks -> checks.stream().map(LocalAliasSource::aliased).toList()));
              return new WatchLoop.Next(found.index(), Duration.ZERO);
            });
    task.on(Thread::startVirtualThread)
        .onFailure((cause, failures) -> {
          if (PermissionDeniedException.isDenial(cause)) {
            changed.accept(Optional.empty());
          } else if (failures == 1) {
            warn(node, cause);
          }
        })
        .start();
    return task::close;
  }

  private static void warn(String node, Throwable cause) {
    LOG.atWarn()
        .addKeyValue("node", node)
        .addKeyValue("error", cause.getMessage())
        .log("failed to read the target of an alias check, will retry");
  }
}

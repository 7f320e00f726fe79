package org.consulkv.registry.sync;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.consulkv.config.definition.ProxyDefaults;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.WatchLoop;
import org.consulkv.state.Indexed;
import org.consulkv.state.configentry.ConfigEntry;

/// Watches the configuration entries with defaults for proxies, as soon as this agent has a proxy.
///
/// Threading: thread-safe.
public final class ProxyDefaultsWatch implements AutoCloseable {
  /// Combines several changes in a row.
  private static final Duration MIN_QUERY_INTERVAL = Duration.ofMillis(200);

  private final PeriodicTask task;
  private final Consumer<ProxyDefaults> changed;

  /// @param changed receives the current defaults on a thread of `blockingExecutor`
  public ProxyDefaultsWatch(
      NodeCatalog catalog,
      Timers timers,
      RandomSource randomSource,
      Executor blockingExecutor,
      Consumer<ProxyDefaults> changed) {

    this.changed = changed;
    task =
        WatchLoop.of(
                "proxy_defaults_watch",
                timers,
                Backoff.slow(randomSource),
                catalog::awaitProxyDefaults,
                this::received)
            .on(blockingExecutor);
  }

  /// Starts to watch; further calls have no effect.
  public void start() {
    task.startAfter(Duration.ZERO);
  }

  private WatchLoop.Next received(Indexed<List<ConfigEntry>> found) {
    changed.accept(ProxyDefaults.of(found.value()));
    return new WatchLoop.Next(Math.max(1, found.index()), MIN_QUERY_INTERVAL);
  }

  @Override
  public void close() {
    task.close();
  }
}

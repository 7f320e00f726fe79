package org.consulkv.node.sync;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.consulkv.config.definition.ProxyDefaults;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.state.Indexed;
import org.consulkv.state.configentry.ConfigEntry;
import org.jspecify.annotations.Nullable;

/// Watches the configuration entries with defaults for proxies, as soon as this agent has a proxy.
///
/// Threading: guarded by its own lock.
public final class ProxyDefaultsWatch implements AutoCloseable {
  /// Combines several changes in a row.
  private static final Duration MIN_QUERY_INTERVAL = Duration.ofMillis(200);

  /// Minimum pause after a failed request.
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

  private final CatalogClient catalog;
  private final Timers timers;
  private final RandomSource randomSource;
  private final Executor blockingExecutor;
  private final Consumer<ProxyDefaults> changed;
  private boolean started;
  private boolean closed;
  private @Nullable CompletableFuture<Indexed<List<ConfigEntry>>> pending;

  /// @param changed receives the current defaults on a thread of `blockingExecutor`
  public ProxyDefaultsWatch(
      CatalogClient catalog,
      Timers timers,
      RandomSource randomSource,
      Executor blockingExecutor,
      Consumer<ProxyDefaults> changed) {
    this.catalog = catalog;
    this.timers = timers;
    this.randomSource = randomSource;
    this.blockingExecutor = blockingExecutor;
    this.changed = changed;
  }

  /// Starts to watch; further calls have no effect.
  public void start() {
    synchronized (this) {
      if (started) {
        return;
      }
      started = true;
    }
    query(0);
  }

  private void query(long index) {
    CompletableFuture<Indexed<List<ConfigEntry>>> answer;
    synchronized (this) {
      if (closed) {
        return;
      }
      answer = catalog.awaitProxyDefaults(index);
      pending = answer;
    }
    var _ =
        answer.whenComplete((found, failure) -> {
          if (found == null || failure != null) {
            long pauseNanos = RETRY_PAUSE.toNanos() + randomSource.below(RETRY_PAUSE.toNanos());
            timers.after(Duration.ofNanos(pauseNanos), () -> query(0));
          } else {
            blockingExecutor.execute(() -> received(found));
          }
        });
  }

  private void received(Indexed<List<ConfigEntry>> found) {
    synchronized (this) {
      if (closed) {
        return;
      }
    }
    changed.accept(ProxyDefaults.of(found.value()));
    timers.after(MIN_QUERY_INTERVAL, () -> query(Math.max(1, found.index())));
  }

  @Override
  public void close() {
    CompletableFuture<?> open;
    synchronized (this) {
      closed = true;
      open = pending;
    }
    if (open != null) {
      open.cancel(false);
    }
  }
}

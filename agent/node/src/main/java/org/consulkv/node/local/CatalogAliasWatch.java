package org.consulkv.node.local;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.checks.AliasSource;
import org.consulkv.checks.AliasSource.Aliased;
import org.consulkv.checks.Probe;
import org.consulkv.ports.Timers;
import org.consulkv.server.Server;
import org.consulkv.server.blocking.ParkedQuery;
import org.consulkv.server.blocking.Waiter;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches the checks of another node in the catalog with repeated blocking queries.
///
/// Threading: answers arrive one at a time; the query in progress is guarded by its own lock.
final class CatalogAliasWatch implements Waiter<Optional<List<Aliased>>>, AliasSource.AliasWatch {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// Pause after a failed query, and after one that the token did not permit.
  static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

  private final Server server;
  private final Timers timers;
  private final Supplier<String> token;
  private final AliasTarget target;
  private final Consumer<Optional<List<Aliased>>> changed;
  private @Nullable ParkedQuery parked;
  private boolean closed;

  private CatalogAliasWatch(
      Server server,
      Timers timers,
      Supplier<String> token,
      AliasTarget target,
      Consumer<Optional<List<Aliased>>> changed) {
    this.server = server;
    this.timers = timers;
    this.token = token;
    this.target = target;
    this.changed = changed;
  }

  static CatalogAliasWatch watch(
      Server server,
      Timers timers,
      Supplier<String> token,
      Probe.Alias target,
      Consumer<Optional<List<Aliased>>> changed) {
    AliasTarget query = new AliasTarget(target.node(), target.serviceId());
    CatalogAliasWatch watch = new CatalogAliasWatch(server, timers, token, query, changed);
    watch.query(0);
    return watch;
  }

  private void query(long index) {
    ParkedQuery started;
    try {
      started = server.blockingQueries().ask(target, index, this);
    } catch (RuntimeException e) { // such as too many waiting queries
      fail(e);
      return;
    }
    synchronized (this) {
      if (!closed) {
        parked = started;
        return;
      }
    }
    started.cancel();
  }

  @Override
  public Executor executor() {
    return Thread::startVirtualThread;
  }

  @Override
  public void answer(Indexed<Optional<List<Aliased>>> result) {
    synchronized (this) {
      if (closed) {
        return;
      }
    }
    Optional<Indexed<Optional<List<Aliased>>>> current = target.read(server, token.get());
    changed.accept(current.flatMap(Indexed::value));
    // On another thread, because the answer may arrive while the query is being started.
    if (current.isPresent()) {
      var _ = Thread.startVirtualThread(() -> query(result.index()));
    } else {
      timers.after(RETRY_PAUSE, () -> Thread.startVirtualThread(() -> query(0)));
    }
  }

  @Override
  public void fail(RuntimeException failure) {
    synchronized (this) {
      if (closed) {
        return;
      }
    }
    LOG.atWarn()
        .addKeyValue("node", target.node())
        .addKeyValue("error", failure.getMessage())
        .log("failed to read the checks of an alias check's target, will retry");
    changed.accept(Optional.empty());
    timers.after(RETRY_PAUSE, () -> Thread.startVirtualThread(() -> query(0)));
  }

  @Override
  public void close() {
    ParkedQuery started;
    synchronized (this) {
      closed = true;
      started = parked;
    }
    if (started != null) {
      started.cancel();
    }
  }
}

package org.consulkv.node.sync;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.jspecify.annotations.Nullable;

/// Watches this agent's entry in the catalog and starts a full sync soon after it changed. The
/// leader or an operator may have removed the entry and all services, for example while the agent
/// restarted. Otherwise the agent would notice only at the next periodic sync, up to two minutes
/// later.
///
/// Threading: guarded by its own lock.
public final class CatalogEntryWatch implements AutoCloseable {
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

  /// Number of changes without a longer pause; several are normal when an agent starts.
  private static final int CHANGES_WITHOUT_BACKOFF = 5;

  /// Two agents with the same id or name overwrite each other's entry. The pause doubles up to this
  /// limit.
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

  /// Combines several changes in a row.
  private static final Duration MIN_QUERY_INTERVAL = Duration.ofMillis(200);

  /// Minimum pause after a failed request.
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

  private final CatalogClient catalog;
  private final String node;
  private final Timers timers;
  private final RandomSource randomSource;
  private final Runnable syncAll;
  private int changes;
  private long seenIndex = -1;
  private boolean syncDue;
  private boolean closed;
  private @Nullable CompletableFuture<Long> pending;
  private @Nullable Scheduled pauseReset;

  private CatalogEntryWatch(
      CatalogClient catalog,
      String node,
      Timers timers,
      RandomSource randomSource,
      Runnable syncAll) {
    this.catalog = catalog;
    this.node = node;
    this.timers = timers;
    this.randomSource = randomSource;
    this.syncAll = syncAll;
  }

  /// @param syncAll starts a full sync of this agent's services and checks
  public static CatalogEntryWatch start(
      CatalogClient catalog,
      String node,
      Timers timers,
      RandomSource randomSource,
      Runnable syncAll) {
    CatalogEntryWatch watch = new CatalogEntryWatch(catalog, node, timers, randomSource, syncAll);
    watch.query(0);
    return watch;
  }

  private void query(long index) {
    CompletableFuture<Long> answer;
    synchronized (this) {
      if (closed) {
        return;
      }
      answer = catalog.awaitEntryChange(node, index);
      pending = answer;
    }
    var _ = answer.whenComplete((found, failure) -> received(found, failure));
  }

  private synchronized void received(@Nullable Long index, @Nullable Throwable failure) {
    if (closed) {
      return;
    }
    if (index == null || failure != null) {
      timers.after(RETRY_PAUSE.plus(randomUpTo(RETRY_PAUSE)), () -> query(0));
      return;
    }
    // The first answer counts, too, because an earlier registration may have failed.
    if (index != seenIndex && !syncDue) {
      syncDue = true;
      timers.after(randomUpTo(pause(++changes)), this::changed);
      if (pauseReset != null) {
        pauseReset.cancel();
      }
      pauseReset = timers.after(Durations.multiply(MAX_PAUSE, 2), this::resetPause);
    }
    seenIndex = index;
    timers.after(MIN_QUERY_INTERVAL, () -> query(index));
  }

  private void changed() {
    synchronized (this) {
      syncDue = false;
      if (closed) {
        return;
      }
    }
    syncAll.run();
  }

  private synchronized void resetPause() {
    changes = 0;
  }

  private static Duration pause(int changes) {
    int doublings = Math.clamp(changes - CHANGES_WITHOUT_BACKOFF, 0, 6);
    Duration pause = Durations.multiply(MIN_PAUSE, 1L << doublings);
    return pause.compareTo(MAX_PAUSE) < 0 ? pause : MAX_PAUSE;
  }

  private Duration randomUpTo(Duration limit) {
    return Duration.ofNanos(randomSource.below(limit.toNanos()));
  }

  @Override
  public void close() {
    CompletableFuture<Long> open;
    synchronized (this) {
      closed = true;
      open = pending;
      if (pauseReset != null) {
        pauseReset.cancel();
      }
    }
    if (open != null) {
      open.cancel(false);
    }
  }
}

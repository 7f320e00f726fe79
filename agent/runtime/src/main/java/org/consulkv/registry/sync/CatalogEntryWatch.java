package org.consulkv.registry.sync;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.WatchLoop;
import org.consulkv.server.engine.permission.PermissionDeniedException;

/// Watches this agent's entry in the catalog and starts a full sync soon after it changed. The
/// leader or an operator may have removed the entry and all services, for example while the agent
/// restarted. Otherwise the agent would notice only at the next periodic sync, up to two minutes
/// later.
///
/// Threading: guarded by its own lock.
public final class CatalogEntryWatch implements AutoCloseable {

  /// Number of recent changes without a longer pause. One start, removal or failed probe of the
  /// agent causes up to three.
  private static final int CHANGES_WITHOUT_BACKOFF = 20;

  /// The time for which a change counts as recent.
  private static final Duration RECENT = Duration.ofMinutes(2);

  /// Two agents with the same id or name overwrite each other's entry. The pause doubles up to this
  /// limit.
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

  /// Combines several changes in a row.
  private static final Duration MIN_QUERY_INTERVAL = Duration.ofMillis(200);

  private final Timers timers;
  private final PeriodicTask task;
  private final RandomSource randomSource;
  private final Runnable syncAll;
  private int changes;
  private long seenIndex = -1;
  private boolean syncDue;

  private CatalogEntryWatch(
      LongFunction<CompletableFuture<Long>> entry,
      Timers timers,
      RandomSource randomSource,
      Backoff backoff,
      Runnable syncAll) {
    this.timers = timers;
    this.randomSource = randomSource;
    this.syncAll = syncAll;
    task =
        WatchLoop.of("catalog_entry_watch", timers, backoff, entry, this::received)
            .onFailure((cause, _) -> failed(cause));
  }

  /// @param entry as [NodeCatalog#awaitEntryChange]
  /// @param syncAll starts a full sync of this agent's services and checks
  public static CatalogEntryWatch start(
      LongFunction<CompletableFuture<Long>> entry,
      Timers timers,
      RandomSource randomSource,
      Backoff backoff,
      Runnable syncAll) {
    CatalogEntryWatch watch = new CatalogEntryWatch(entry, timers, randomSource, backoff, syncAll);
    watch.task.start();
    return watch;
  }

  private synchronized WatchLoop.Next received(long index) {
    // The first answer counts, too, because an earlier registration may have failed.
    if (index != seenIndex && !syncDue) {
      syncDue = true;
      timers.after(randomUpTo(pause(++changes)), this::changed);
      timers.after(RECENT, this::forgetChange);
    }
    seenIndex = index;
    return new WatchLoop.Next(index, MIN_QUERY_INTERVAL);
  }

  /// The agent's token could not compare the catalog either, so the next answer starts a full sync.
  private synchronized void failed(Throwable cause) {
    if (PermissionDeniedException.isDenial(cause)) {
      seenIndex = -1;
    }
  }

  private void changed() {
    synchronized (this) {
      syncDue = false;
      if (!task.isStarted()) {
        return;
      }
    }
    syncAll.run();
  }

  private synchronized void forgetChange() {
    changes--;
  }

  private static Duration pause(int changes) {
    return Backoff.doubling(Duration.ofSeconds(1), MAX_PAUSE)
        .pause(1 + Math.max(0, changes - CHANGES_WITHOUT_BACKOFF));
  }

  private Duration randomUpTo(Duration limit) {
    return Duration.ofNanos(randomSource.below(limit.toNanos()));
  }

  @Override
  public void close() {
    task.close();
  }
}

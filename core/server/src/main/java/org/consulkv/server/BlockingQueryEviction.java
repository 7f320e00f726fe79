package org.consulkv.server;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.log.ReadBarrier;

/// Ends the blocking queries of a degraded server, which might never see another change. Their
/// clients repeat them, and then reach another server. It repeats while the server is degraded,
/// because queries wait here whenever no other leader is known.
final class BlockingQueryEviction {
  private static final Duration INTERVAL = Duration.ofMillis(250);

  private BlockingQueryEviction() {}

  static PeriodicTask start(
      LogHealth health, ReadBarrier reads, BlockingQueries queries, Timers timers) {
    PeriodicTask task =
        new PeriodicTask(
            "query_eviction",
            timers,
            Backoff.fixed(INTERVAL),
            _ ->
                CompletableFuture.supplyAsync(
                    () -> evict(health, reads, queries), Thread::startVirtualThread));
    task.startAfter(PeriodicTask.UNTIL_WOKEN);
    health.onChange(_ -> task.wake());
    return task;
  }

  private static Duration evict(LogHealth health, ReadBarrier reads, BlockingQueries queries) {
    if (reads.needsOtherServer()) {
      queries.expireAll();
    }
    return health.condition().isHealthy() ? PeriodicTask.UNTIL_WOKEN : INTERVAL;
  }
}

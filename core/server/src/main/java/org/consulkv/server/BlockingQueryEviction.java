package org.consulkv.server;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.log.ReplicaStatus;

/// Ends the blocking queries of a server that might never see another change, so that their callers
/// move on to another server.
///
/// - A degraded server answers all of them. It repeats that while it is degraded, because queries
///   wait here whenever no other leader is known.
/// - A server that [has lost its leader][ReplicaStatus.Contact#isLeaderless] fails them, except for
///   those that accept its stale state. It may be cut off, deposed or removed, and cannot
///   distinguish that from an outage of the whole cluster.
final class BlockingQueryEviction {
  private static final Duration INTERVAL = Duration.ofMillis(250);

  private static final Duration LEADER_CHECK_INTERVAL = Duration.ofMillis(500);

  private BlockingQueryEviction() {}

  static PeriodicTask startLeaderCheck(
      ReplicaStatus replica, BlockingQueries queries, Timers timers) {
    PeriodicTask task =
        PeriodicTask.every(
            "query_leader_check",
            timers,
            LEADER_CHECK_INTERVAL,
            () -> failIfLeaderless(replica.contact(), queries));
    task.startAfter(LEADER_CHECK_INTERVAL);
    return task;
  }

  private static void failIfLeaderless(ReplicaStatus.Contact contact, BlockingQueries queries) {
    if (contact.isLeaderless()) {
      queries.failIf(
          waiter -> waiter.endsWithoutLeader(contact.last()),
          new UnusableStateException(LogErrors.NO_LEADER));
    }
  }

  static PeriodicTask start(
      LogHealth health,
      ReadBarrier reads,
      BlockingQueries queries,
      Timers timers,
      Executor mayBlock) {
    PeriodicTask task =
        new PeriodicTask(
            "query_eviction",
            timers,
            Backoff.fixed(INTERVAL),
            _ -> CompletableFuture.supplyAsync(() -> evict(health, reads, queries), mayBlock));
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

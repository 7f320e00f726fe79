package org.consulkv.server.cluster.activity;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.state.Snapshot;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.activity.Dismissal;
import org.consulkv.state.outage.Outages;

/// The leader's part in outages: deletes obsolete [dismissals][Dismissal]. Each round compares the
/// state with the facts, so it does not matter whether an earlier command was lost.
///
/// Threading: thread-safe; one round runs at a time, on any thread.
public final class OutageMaintenance {
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /// While there may be more to do.
  private static final Duration SHORT_INTERVAL = Duration.ofSeconds(1);

  /// The most dismissals that a round deletes.
  private static final int BATCH = 200;

  private final CommandProposer writes;
  private final Supplier<Snapshot> state;
  private final Clock clock;
  private final PeriodicTask task;

  public OutageMaintenance(
      CommandProposer writes, Supplier<Snapshot> state, Clock clock, Timers timers) {
    this.writes = writes;
    this.state = state;
    this.clock = clock;
    task = new PeriodicTask("outage_maintenance", timers, Backoff.EVERY_SECOND, _ -> round());
  }

  /// Starts when this server becomes the leader.
  public void start() {
    task.startAfter(SHORT_INTERVAL);
  }

  public void stop() {
    task.stop();
  }

  private CompletableFuture<Duration> round() {
    Snapshot snapshot = state.get().lastExact();
    List<Dismissal> obsolete =
        snapshot.rows(Dismissal.TABLE).count() == 0
            ? List.of()
            : Outages.of(snapshot, clock.now().toEpochMilli()).obsolete();
    return CompletableFuture.allOf(
            obsolete.stream()
                .limit(BATCH)
                .map(it ->
                    writes.proposeAsLeader(new ActivityCommand.DeleteDismissal(it.removal().id())))
                .toArray(CompletableFuture[]::new))
        .thenApply(_ -> obsolete.isEmpty() ? INTERVAL : SHORT_INTERVAL);
  }
}

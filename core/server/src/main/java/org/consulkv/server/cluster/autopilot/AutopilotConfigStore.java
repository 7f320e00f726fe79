package org.consulkv.server.cluster.autopilot;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.state.Snapshot;
import org.consulkv.state.autopilot.AutopilotCommand;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.consulkv.state.autopilot.AutopilotOutcome;
import org.consulkv.state.autopilot.AutopilotTable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and writes autopilot's configuration. The first leader of a cluster writes the one from
/// its own configuration; after that, operators change it through the API.
///
/// Threading: thread-safe.
public final class AutopilotConfigStore {
  private static final Logger LOG = LoggerFactory.getLogger(AutopilotConfigStore.class);

  private final CommandProposer writes;
  private final Supplier<Snapshot> snapshots;
  private final PeriodicTask task;
  private final AutopilotConfig first;

  /// @param first the configuration for a cluster that has none yet
  public AutopilotConfigStore(
      CommandProposer writes, Supplier<Snapshot> snapshots, Timers timers, AutopilotConfig first) {
    this.writes = writes;
    this.snapshots = snapshots;

    this.first = first;
    task =
        new PeriodicTask("autopilot_config", timers, Backoff.EVERY_SECOND, _ -> writeFirst())
            .onFailure((cause, _) ->
                LOG.atWarn()
                    .addKeyValue("error", LogErrors.translate(cause).getMessage())
                    .log("failed to write autopilot's configuration, will retry"));
  }

  public AutopilotConfig current() {
    return AutopilotTable.config(snapshots.get()).orElse(first);
  }

  /// Replaces the configuration.
  ///
  /// @param expectedIndex the ModifyIndex that the current one must have; empty to replace any
  /// @return false if it has another ModifyIndex
  CompletableFuture<Boolean> set(AutopilotConfig config, OptionalLong expectedIndex) {
    return writes
        .propose(new AutopilotCommand.Set(config, expectedIndex.orElse(-1)))
        .thenApply(outcome -> outcome instanceof AutopilotOutcome.Set set && set.done());
  }

  /// Starts when this server becomes the leader.
  public void start() {
    task.start();
  }

  /// Stops when another server leads.
  public void stop() {
    task.stop();
  }

  private CompletableFuture<Duration> writeFirst() {
    return AutopilotTable.config(snapshots.get()).isPresent()
        ? CompletableFuture.completedFuture(PeriodicTask.UNTIL_WOKEN)
        : set(first, OptionalLong.of(0)).thenApply(_ -> PeriodicTask.UNTIL_WOKEN);
  }
}

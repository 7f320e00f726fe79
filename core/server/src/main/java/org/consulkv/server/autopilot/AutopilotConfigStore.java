package org.consulkv.server.autopilot;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.server.error.LogErrors;
import org.consulkv.server.log.CommandProposer;
import org.consulkv.state.Snapshot;
import org.consulkv.state.autopilot.AutopilotCommand;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.consulkv.state.autopilot.AutopilotOutcome;
import org.consulkv.state.autopilot.AutopilotTable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and writes autopilot's configuration. The first leader of a cluster writes the one from
/// its own configuration; after that, operators change it through the API.
///
/// Threading: guarded by its own lock.
public final class AutopilotConfigStore {
  private static final Logger LOG = LoggerFactory.getLogger(AutopilotConfigStore.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final CommandProposer writes;
  private final Supplier<Snapshot> snapshots;
  private final Timers timers;
  private final AutopilotConfig first;
  private boolean leads;
  private @Nullable Scheduled retry;

  /// @param first the configuration for a cluster that has none yet
  public AutopilotConfigStore(
      CommandProposer writes, Supplier<Snapshot> snapshots, Timers timers, AutopilotConfig first) {
    this.writes = writes;
    this.snapshots = snapshots;
    this.timers = timers;
    this.first = first;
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
    synchronized (this) {
      leads = true;
    }
    writeFirst();
  }

  /// Stops when another server leads.
  public synchronized void stop() {
    leads = false;
    if (retry != null) {
      retry.cancel();
      retry = null;
    }
  }

  private void writeFirst() {
    if (AutopilotTable.config(snapshots.get()).isPresent()) {
      return;
    }
    var _ =
        set(first, OptionalLong.of(0))
            .whenComplete((_, failure) -> {
              if (failure != null) {
                LOG.atWarn()
                    .addKeyValue("error", LogErrors.translate(failure).getMessage())
                    .log("failed to write autopilot's configuration, will retry");
                scheduleRetry();
              }
            });
  }

  private synchronized void scheduleRetry() {
    if (leads) {
      retry = timers.after(RETRY_DELAY, this::writeFirst);
    }
  }
}

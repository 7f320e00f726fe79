package org.consulkv.registry.local;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.registry.local.SavedJson.Heartbeat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the last heartbeats of TTL checks, so that a restart of the agent does not turn them
/// critical. Heartbeats are written in batches, at most four times a second.
///
/// Threading: guarded by its own lock; files are written on the executor, by one thread at a time.
final class HeartbeatStore {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final RegistrationFiles files;
  private final Predicate<String> isRegistered;
  private final Clock clock;
  private final Timers timers;
  private final Executor blockingExecutor;
  private final Map<String, Heartbeat> unsaved = new TreeMap<>(FoldedName.ORDER);
  private boolean saving;

  /// @param isRegistered tests the id of a check; false from before its files are removed
  HeartbeatStore(
      RegistrationFiles files,
      Predicate<String> isRegistered,
      Clock clock,
      Timers timers,
      Executor blockingExecutor) {
    this.files = files;
    this.isRegistered = isRegistered;
    this.clock = clock;
    this.timers = timers;
    this.blockingExecutor = blockingExecutor;
  }

  /// Saves a heartbeat soon.
  ///
  /// @param ttl how long it is valid
  void save(String checkId, CheckStatus status, String output, Duration ttl) {
    long expires = clock.now().plus(ttl).getEpochSecond();
    synchronized (this) {
      unsaved.put(checkId, new Heartbeat(checkId, status, output, expires));
      if (saving) {
        return;
      }
      saving = true;
    }
    blockingExecutor.execute(this::write);
  }

  /// Discards the unsaved heartbeat of a check that is deregistered.
  synchronized void forget(String checkId) {
    unsaved.remove(checkId);
  }

  /// Writes the unsaved heartbeats, and repeats this after a pause until there are none.
  private void write() {
    List<Heartbeat> batch;
    synchronized (this) {
      batch = List.copyOf(unsaved.values());
      unsaved.clear();
      if (batch.isEmpty()) {
        saving = false;
        return;
      }
    }
    try {
      for (Heartbeat heartbeat : batch) {
        files.save(heartbeat);
        // A deregistration since the batch was taken may have found no file to remove.
        if (!isRegistered.test(heartbeat.checkId())) {
          files.removeHeartbeat(heartbeat.checkId());
        }
      }
    } catch (UncheckedIOException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to save check state");
    } catch (RuntimeException e) {
      timers.taskFailed("heartbeat_store", e);
    }
    timers.after(PAUSE, () -> blockingExecutor.execute(this::write));
  }
}

package org.consulkv.server.keyvalue.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.RetentionClock;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.history.HistoryTables;
import org.consulkv.state.kv.ExpiryTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.kv.SyncTable;
import org.consulkv.state.radix.WatchSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's periodic work on keys: logs the elapsed time and deletes expired keys, stores the
/// settings of the history, drops old changes, and removes the parts of an abandoned sync. One
/// timer serves all keys, and none runs while there are no expiring keys, history or staged parts.
///
/// The logged clock counts all time, also that in which renewals were missed. To extend a TTL, the
/// leader lowers the number of due keys that its command may delete. That needs no change of the
/// state, so it works at every state version.
///
/// Threading: thread-safe; one round runs at a time, on any thread.
public final class KvMaintenance {
  private static final Logger LOG = LoggerFactory.getLogger(KvMaintenance.class);

  /// The longest pause between two readings of the clock.
  private static final Duration INTERVAL = Duration.ofMillis(250);

  /// Limits the rate of commands while keys expire one after the other.
  private static final Duration MIN_INTERVAL = Duration.ofMillis(25);

  /// Rows that one command removes. Other writes wait for at most one such command. Applying it
  /// takes longer than syncing it, so that the rate does not depend on the latency of the log.
  private static final int BATCH = 2000;

  /// Only the missed time in this last part of a TTL counts. Keys are deleted in the order of their
  /// deadlines, so the extension of a long TTL would otherwise delay other keys hours later.
  private static final Duration GUARDED_TTL = Duration.ofMinutes(1);

  private final CommandProposer writes;
  private final Supplier<Snapshot> state;
  private final Clock clock;
  private final ExpiryGuard guard;
  private final RetentionClock retentionClock;
  private final PeriodicTask task;
  private final SyncProposer syncs;
  private final Optional<HistoryRetention> configured;

  /// @param configured empty to keep the stored settings of the history
  public KvMaintenance(
      CommandProposer writes,
      Supplier<Snapshot> state,
      Clock clock,
      Timers timers,
      ExpiryGuard guard,
      SyncProposer syncs,
      Optional<HistoryRetention> configured) {
    this.writes = writes;
    this.state = state;
    this.clock = clock;
    this.guard = guard;
    retentionClock = new RetentionClock(clock);

    this.syncs = syncs;
    this.configured = configured;
    task =
        new PeriodicTask("kv_maintenance", timers, Backoff.fixed(INTERVAL), this::run)
            .onFailure(KvMaintenance::failed);
  }

  /// Starts when this server becomes the leader.
  public void start() {
    task.start();
  }

  public void stop() {
    task.stop();
  }

  private Optional<HistoryCommand> historyCommand(Snapshot snapshot) {
    HistoryRetention stored =
        HistoryQueries.status(snapshot, WatchSet.NONE)
            .map(HistoryTables.Status::retention)
            .orElse(HistoryRetention.OFF);
    long nowMillis = clock.now().toEpochMilli();
    if (configured.isPresent() && !configured.get().equals(stored)) {
      return Optional.of(new HistoryCommand.Configure(configured.get(), nowMillis));
    }
    long upToMillis = retentionClock.nowMillis(stored.maxAge()) - stored.maxAge().toMillis();
    return HistoryQueries.reachesBackTo(snapshot, upToMillis)
        ? Optional.of(new HistoryCommand.Prune(upToMillis, BATCH))
        : Optional.empty();
  }

  private CompletableFuture<Duration> run(PeriodicTask.Round round) {
    Snapshot snapshot = state.get();
    if (snapshot.reservation() != null) {
      return CompletableFuture.completedFuture(INTERVAL); // all these commands would have to wait
    }
    var watches = new WatchSet();
    List<CompletableFuture<Outcome>> proposed = new ArrayList<>();
    if (KvQueries.nextExpiry(snapshot, watches).isPresent()) {
      round.onEnd(guard.watch()::cancel);
      proposed.add(writes.proposeAsLeader(new ExtendedKvCommand.Expire(expiryLimit(snapshot))));
    }
    Optional<HistoryCommand> history = historyCommand(snapshot);
    history.ifPresent(command -> proposed.add(writes.proposeAsLeader(command)));
    Optional<Long> staged = SyncTable.upload(snapshot, watches);
    if (staged.isPresent() && !syncs.isRunning(staged.get())) {
      proposed.add(writes.proposeAsLeader(new SyncCommand.Discard(staged.get())));
    }
    if (proposed.isEmpty()
        && staged.isEmpty()
        && HistoryQueries.status(snapshot, watches).isEmpty()) {
      round.onEnd(watches.onChange(round::endPause)::cancel);
      return CompletableFuture.completedFuture(PeriodicTask.UNTIL_WOKEN);
    }
    return CompletableFuture.allOf(proposed.toArray(CompletableFuture[]::new))
        .thenApply(_ -> pause(history));
  }

  /// Returns the number of due keys that may be deleted now.
  private int expiryLimit(Snapshot snapshot) {
    if (guard.lastMissed(GUARDED_TTL.plus(ExpiryGuard.MAX_EXTENSION)).isZero()) {
      return BATCH;
    }
    return ExpiryTables.countDue(
        snapshot,
        BATCH,
        (ttl, overdue) ->
            guard.remaining(Collections.min(List.of(ttl, GUARDED_TTL)), overdue).isZero());
  }

  private static void failed(Throwable cause, int failures) {
    if (failures == 1) {
      LOG.atWarn()
          .addKeyValue("error", LogErrors.translate(cause).getMessage())
          .log("failed to expire keys or to update their history, will retry");
    }
  }

  /// The time until the next round; zero if the last one left work undone.
  private Duration pause(Optional<HistoryCommand> last) {
    Snapshot snapshot = state.get();
    Duration next = KvQueries.nextExpiry(snapshot, WatchSet.NONE).orElse(INTERVAL);
    if (next.isZero() && expiryLimit(snapshot) == 0) {
      next = INTERVAL;
    }
    boolean pruning =
        last.orElse(null) instanceof HistoryCommand.Prune prune
            && HistoryQueries.reachesBackTo(snapshot, prune.upToMillis());
    return next.isZero() || pruning
        ? Duration.ZERO
        : Duration.ofNanos(Math.clamp(next.toNanos(), MIN_INTERVAL.toNanos(), INTERVAL.toNanos()));
  }
}

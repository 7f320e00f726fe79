package org.consulkv.registry.sync;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.RetryAfter;
import org.consulkv.registry.local.LocalChangeNotifier.Subscription;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.SyncPlan.SyncStep;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this agent's part of the catalog equal to its local state. The agent is the authority for
/// its services and checks, but its writes can fail, and the leader or an operator can change the
/// catalog without it.
///
/// Work happens in rounds. A _partial_ round writes the items that [LocalState] has marked as
/// unsynced. A _full_ round first reads the node's entries from the catalog, and marks every
/// difference. [SyncSchedule] holds the state:
///
/// - Idle: a local change starts a partial round. The timer or [#syncAll] starts a full one.
/// - Running: requests are combined into one next round, which is full if any of them asks for
///   that.
/// - Failed: the next local change starts a full round, because the outage may be over. So do
///   [#syncAll] and the retry timer, which [#serverDiscovered] resets to its shortest delay.
///
/// Invariants:
///
/// - Rounds never overlap, so two changes of one item are logged in order. A write with an unknown
///   outcome could still overtake a later one; the fences of `FencedWriter` prevent that.
/// - An answer marks an item as synced only if it has not changed since its write was planned. A
///   change during a round is therefore never lost: it stays marked, and requests another round.
/// - Until [#close], a full round is always running, requested or scheduled. Each full round and
///   each failure sets the timer.
/// - A failed round is followed by a full one, which finds out what the failed writes have changed.
///
/// So once local changes stop and the servers accept the writes, the next full round makes both
/// sides equal, whatever happened before.
///
/// Two errors do not fail a round, so that one token or one row cannot delay the others. A write
/// that meets a rate limit or an overload stays marked, and its [lane][SyncRound.Lane] pauses. A
/// write that the servers refuse goes to [Fallbacks], and what remains of it is retried by a timer
/// of its own. The first retry is a full round, because the cause may be an entry that the catalog
/// has lost.
///
/// If load refuses the read of a full round, that is repeated after a pause. Until it succeeds,
/// only the results of checks and removals are written, so bad news reaches overloaded servers.
/// Services wait, because the catalog may have tags for them.
///
/// Threading: thread-safe; its own lock guards the schedule. Rounds run on the executor and on the
/// threads that complete the catalog's answers.
public final class AntiEntropy implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent.anti_entropy");

  /// Limit of concurrent changes; the log batches concurrent changes into one entry.
  private static final int MAX_CONCURRENT_CHANGES = 64;

  /// Time to the next full sync after taking over the entry of another machine that had this
  /// agent's name.
  private static final Duration AFTER_TAKEOVER = Duration.ofSeconds(1);

  /// An outage is logged at its start, and then after so many further rounds.
  private static final int ROUNDS_PER_ERROR = 8;

  private final LocalState state;
  private final Catalog catalog;
  private final Timers timers;
  private final RandomSource randomSource;
  private final Executor executor;
  private final IntSupplier clusterSize;
  private final SyncIntervals intervals;
  private final Backoff backoff;
  private final SyncSchedule schedule = new SyncSchedule();
  private final Subscription subscription;
  private @Nullable Scheduled timer;
  private @Nullable Scheduled soonTimer;
  private boolean closed;

  /// The number of consecutive rounds that have failed.
  private int failures;

  /// Null unless a retry of refused items is scheduled.
  private @Nullable Scheduled refusedTimer;

  /// Whether an item was refused for the first time since the last of these retries.
  private boolean hasNewRefusal;

  /// The lanes that were refused because of load. Rounds leave out their changes until the pause
  /// has ended.
  private final Set<SyncRound.Lane> pausedLanes = new HashSet<>();

  /// Whether load has refused the last read of the catalog.
  private boolean awaitsRead;

  private boolean pauseEnded;

  /// Completes at the end of the running round; `nextRound` at the end of the one after it.
  private CompletableFuture<Void> thisRound = new CompletableFuture<>();

  private CompletableFuture<Void> nextRound = new CompletableFuture<>();

  /// The agent's part of the catalog. Futures complete on any thread, which must not be blocked.
  public interface Catalog {
    /// Returns the agent's node with its services and checks.
    CompletableFuture<CatalogView> view();

    /// Proposes a change. Fails if it was refused or its outcome is unknown.
    ///
    /// @param token the secret of the ACL token that must permit it; empty for none
    CompletableFuture<Void> change(CatalogCommand command, String token);

    /// Sets a check to critical, with the given output and the agent's own token. Fails with the
    /// kind `NOT_FOUND` if the catalog lacks it.
    CompletableFuture<Void> fail(Check check);

    /// Sets only the status of a check that passes or warns, with the agent's own token. Fails
    /// unless the catalog has had such a status for it.
    CompletableFuture<Void> recover(Check check);
  }

  private AntiEntropy(
      LocalState state,
      Catalog catalog,
      Timers timers,
      RandomSource randomSource,
      Executor executor,
      IntSupplier clusterSize,
      SyncIntervals intervals) {
    this.state = state;
    this.catalog = catalog;
    this.timers = timers;
    this.randomSource = randomSource;
    this.executor = executor;
    this.clusterSize = clusterSize;
    this.intervals = intervals;
    backoff = intervals.backoff(clusterSize, randomSource);
    subscription = state.changes().ofUnsyncedItems(this::localStateChanged);
  }

  /// Starts with a full sync.
  ///
  /// @param executor runs the rounds, which do not block
  /// @param clusterSize the number of nodes; larger clusters sync less often
  public static AntiEntropy start(
      LocalState state,
      Catalog catalog,
      Timers timers,
      RandomSource randomSource,
      Executor executor,
      IntSupplier clusterSize,
      SyncIntervals intervals) {
    AntiEntropy antiEntropy =
        new AntiEntropy(state, catalog, timers, randomSource, executor, clusterSize, intervals);
    antiEntropy.syncAll();
    return antiEntropy;
  }

  /// Retries soon if the last round failed, because a server was discovered.
  public synchronized void serverDiscovered() {
    if (!closed && schedule.awaitsRetry()) {
      schedule(backoff.pause(1));
    }
  }

  /// Starts a full sync soon, because the catalog may have been replaced. All agents may learn that
  /// at once, so the delay grows with the cluster.
  ///
  /// @param alongside runs at the same time, unless such a sync is already scheduled
  public synchronized void syncAllSoon(Runnable alongside) {
    if (!closed && soonTimer == null) {
      soonTimer = timers.after(backoff.pause(1), () -> syncAllNow(alongside));
    }
  }

  private void syncAllNow(Runnable alongside) {
    synchronized (this) {
      soonTimer = null;
      if (closed) {
        return;
      }
    }
    alongside.run();
    syncAll();
  }

  private void localStateChanged() {
    SyncSchedule.Next next;
    synchronized (this) {
      next = closed ? SyncSchedule.Next.NONE : schedule.changeOccurred();
    }
    start(next);
  }

  /// Whether a round is in progress.
  public synchronized boolean isSyncing() {
    return schedule.isRunning();
  }

  /// Completes when the local changes so far are in the catalog, or writing them has failed. It
  /// does not wait for retries, and may not complete after [#close].
  public synchronized CompletableFuture<Void> synced() {
    if (closed || !schedule.isRunning()) {
      return CompletableFuture.completedFuture(null);
    }
    return (schedule.hasRequests() ? nextRound : thisRound).copy();
  }

  /// Starts a full sync, now or after the current round.
  public void syncAll() {
    SyncSchedule.Next next;
    synchronized (this) {
      next = closed ? SyncSchedule.Next.NONE : schedule.fullSyncDue();
    }
    start(next);
  }

  private void start(SyncSchedule.Next next) {
    switch (next) {
      case NONE -> {}
      case PARTIAL -> executor.execute(() -> runRound(false));
      case FULL -> executor.execute(() -> runRound(true));
    }
  }

  private void runRound(boolean full) {
    if (!full) {
      AsyncErrors.whenDone(
          AsyncErrors.attempt(() -> syncChanges(false)),
          (_, failure) -> roundEnded(Optional.empty(), failure));
      return;
    }
    AsyncErrors.whenDone(
        AsyncErrors.attempt(catalog::view)
            .thenCompose(this::syncDifferences)
            .exceptionallyCompose(failure ->
                RetryAfter.isLoad(failure)
                    ? syncUrgent(failure)
                    : CompletableFuture.failedFuture(failure)),
        (next, failure) -> roundEnded(Optional.ofNullable(next), failure));
  }

  /// Returns the time until the next full round.
  private CompletableFuture<Duration> syncDifferences(CatalogView found) {
    boolean takenOver = state.compare(found);
    synchronized (this) {
      awaitsRead = false;
    }
    return syncChanges(true).thenApply(_ -> takenOver ? AFTER_TAKEOVER : untilNextFullSync());
  }

  /// Like [#syncDifferences], after load has refused the read.
  private CompletableFuture<Duration> syncUrgent(Throwable refusal) {
    synchronized (this) {
      if (!awaitsRead) {
        LOG.atError()
            .addKeyValue("error", AsyncErrors.cause(refusal).getMessage())
            .log("failed to sync remote state");
      }
      awaitsRead = true;
    }
    return syncChanges(false).thenApply(_ -> backoff.pause(Integer.MAX_VALUE));
  }

  private boolean mayWrite(SyncRound.Lane lane) {
    return !pausedLanes.contains(lane) && (lane.isUrgent() || !awaitsRead);
  }

  private Duration untilNextFullSync() {
    return intervals.untilNextFullSync(clusterSize.getAsInt(), randomSource);
  }

  private CompletableFuture<Void> syncChanges(boolean full) {
    synchronized (this) { // not within a round, whose steps depend on earlier ones
      if (pauseEnded) {
        pausedLanes.clear();
        pauseEnded = false;
      }
    }
    var listener = new RoundListener(full);
    return perform(state.firstSteps(), listener)
        .thenCompose(_ -> perform(state.steps(), listener))
        .thenCompose(_ -> perform(state.steps(), listener)) // items that were refused with the node
        .thenCompose(_ -> perform(state.steps(), listener)); // checks that waited for services
  }

  private CompletableFuture<Void> perform(List<SyncStep> steps, RoundListener listener) {
    List<SyncStep> due;
    synchronized (this) {
      due = steps.stream().filter(step -> mayWrite(SyncRound.Lane.of(step))).toList();
    }
    return SyncRound.perform(
        state, catalog, timers.threads(), due, MAX_CONCURRENT_CHANGES, listener);
  }

  private final class RoundListener implements SyncRound.Listener {
    private final boolean full;

    RoundListener(boolean full) {
      this.full = full;
    }

    @Override
    public void limited(SyncRound.Lane lane) {
      pause(lane);
    }

    /// Only full rounds repeat a warning.
    @Override
    public boolean refused(boolean isNew) {
      if (isNew) {
        newRefusal();
      }
      return isNew || full;
    }
  }

  private synchronized void newRefusal() {
    if (!hasNewRefusal && !closed) {
      hasNewRefusal = true;
      scheduleRefused(backoff.pause(2));
    }
  }

  private void scheduleRefused(Duration pause) {
    if (refusedTimer != null) {
      refusedTimer.cancel();
    }
    refusedTimer = timers.after(pause, this::retryRefused);
  }

  private void retryRefused() {
    boolean full;
    synchronized (this) {
      full = hasNewRefusal;
      hasNewRefusal = false;
      refusedTimer = null;
    }
    if (full) {
      syncAll();
    } else {
      state.retryRefused();
      localStateChanged();
    }
  }

  private synchronized void pause(SyncRound.Lane lane) {
    if (pausedLanes.isEmpty()) {
      var _ = timers.after(backoff.pause(Integer.MAX_VALUE), this::endPause);
    }
    pausedLanes.add(lane);
  }

  private void endPause() {
    synchronized (this) {
      pauseEnded = true;
    }
    localStateChanged();
  }

  /// @param nextFull time until the next full sync; empty to keep the scheduled one
  private void roundEnded(Optional<Duration> nextFull, @Nullable Throwable failure) {
    SyncSchedule.Next next;
    List<CompletableFuture<Void>> ended;
    int refused = state.refusedCount();
    synchronized (this) {
      if (closed) {
        return;
      }
      if (failure != null) {
        failed(AsyncErrors.cause(failure));
      } else {
        failures = 0;
        if (refused > 0 && refusedTimer == null) {
          scheduleRefused(
              intervals.untilRefusedRetry(refused, clusterSize.getAsInt(), randomSource));
        }
      }
      nextFull.ifPresent(this::schedule);
      next = schedule.roundEnded(failure == null);
      ended = schedule.isRunning() ? List.of(thisRound) : List.of(thisRound, nextRound);
      thisRound = schedule.isRunning() ? nextRound : new CompletableFuture<>();
      nextRound = new CompletableFuture<>();
    }
    ended.forEach(round -> round.complete(null));
    start(next);
  }

  private void schedule(Duration pause) {
    if (timer != null) {
      timer.cancel();
    }
    timer = timers.after(pause, this::syncAll);
  }

  private void failed(Throwable cause) {
    if (failures % ROUNDS_PER_ERROR == 0) {
      LOG.atError().addKeyValue("error", cause.getMessage()).log("failed to sync remote state");
    }
    failures++;
    schedule(backoff.pause(failures));
  }

  /// Stops syncing. Changes that were not written yet remain local.
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      if (timer != null) {
        timer.cancel();
      }
      if (refusedTimer != null) {
        refusedTimer.cancel();
      }
    }
    subscription.close();
  }
}

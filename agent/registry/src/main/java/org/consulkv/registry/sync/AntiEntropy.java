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
import org.consulkv.registry.local.LocalChangeNotifier.Subscription;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.SyncPlan.SyncStep;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.catalog.CatalogCommand;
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
/// - Failed: local changes start no round, so that an outage does not cause a retry for each
///   change. The retry timer, which [#serverDiscovered] resets to a short delay, or [#syncAll]
///   starts a full round.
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
/// Two errors do not fail a round, so that one token cannot delay the services of others. A write
/// that ACLs deny counts as synced, until the next full round finds the difference again. The
/// writes of a rate-limited token stay marked, and are skipped until its pause ends.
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

  private final LocalState state;
  private final Catalog catalog;
  private final Timers timers;
  private final RandomSource randomSource;
  private final Executor executor;
  private final IntSupplier clusterSize;
  private final SyncIntervals intervals;
  private final SyncSchedule schedule = new SyncSchedule();
  private final Subscription subscription;
  private @Nullable Scheduled timer;
  private boolean closed;

  /// The tokens that have exceeded a rate limit. Rounds leave out their changes until the pause has
  /// ended.
  private final Set<String> pausedTokens = new HashSet<>();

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
      schedule(intervals.untilServerSync(clusterSize.getAsInt(), randomSource));
    }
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
          AsyncErrors.attempt(this::syncChanges),
          (_, failure) -> roundEnded(Optional.empty(), failure));
      return;
    }
    AsyncErrors.whenDone(
        AsyncErrors.attempt(catalog::view)
            .thenApply(state::compare)
            .thenCompose(takenOver ->
                syncChanges().thenApply(_ -> takenOver ? AFTER_TAKEOVER : untilNextFullSync())),
        (next, failure) -> roundEnded(Optional.ofNullable(next), failure));
  }

  private Duration untilNextFullSync() {
    return intervals.untilNextFullSync(clusterSize.getAsInt(), randomSource);
  }

  private CompletableFuture<Void> syncChanges() {
    synchronized (this) { // not within a round, whose steps depend on earlier ones
      if (pauseEnded) {
        pausedTokens.clear();
        pauseEnded = false;
      }
    }
    return perform(state.firstSteps())
        .thenCompose(_ -> perform(state.steps()))
        .thenCompose(_ -> perform(state.steps())); // checks that waited for their services
  }

  private CompletableFuture<Void> perform(List<SyncStep> steps) {
    List<SyncStep> due;
    synchronized (this) {
      due = steps.stream().filter(step -> !pausedTokens.contains(step.token())).toList();
    }
    return SyncRound.perform(state, catalog, due, MAX_CONCURRENT_CHANGES, this::pause);
  }

  private synchronized void pause(String token) {
    if (pausedTokens.isEmpty()) {
      var _ =
          timers.after(
              intervals.untilRetry(true, clusterSize.getAsInt(), randomSource), this::endPause);
    }
    pausedTokens.add(token);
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
    synchronized (this) {
      if (closed) {
        return;
      }
      if (failure != null) {
        Throwable cause = AsyncErrors.cause(failure);
        LOG.atError().addKeyValue("error", cause.getMessage()).log("failed to sync remote state");
        schedule(intervals.untilRetry(isLeaderless(cause), clusterSize.getAsInt(), randomSource));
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

  private static boolean isLeaderless(Throwable cause) {
    return cause instanceof ApiException api && api.kind() == ErrorKind.NO_LEADER;
  }

  /// Stops syncing. Changes that were not written yet remain local.
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      if (timer != null) {
        timer.cancel();
      }
    }
    subscription.close();
  }
}

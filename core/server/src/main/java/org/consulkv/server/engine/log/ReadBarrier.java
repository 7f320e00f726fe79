package org.consulkv.server.engine.log;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.net.Ascii;
import org.consulkv.ports.LogException;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.Startup;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.store.Store;

/// Decides for all front ends whether this server's state may answer a read (ADR 0612 and 0613). A
/// reader first waits for [#barrier], and then runs its query on [#snapshot].
///
/// Followers answer reads from their own state, which can be too old, or not a state of the cluster
/// at all. An empty or damaged store would report that keys, services and tokens do not exist, and
/// clients would cache that answer or act on it.
///
/// **States.** This class stores none. It derives them on each call from the health of the log:
///
/// - _No valid state:_ from the start until the state is loaded or fetched, and from the detection
///   of damage or divergence until the repair. No read is answered, not even a stale one.
/// - _Degraded follower:_ the state is valid, the server is unhealthy, and it knows a leader. The
///   barrier refuses reads that must be current. [#prefersLeader] advises sending stale reads to
///   the leader too, but [#snapshot] still serves them.
/// - _Serving:_ any other server with a valid state. A read that must be current waits for the read
///   barrier of the log. A follower that does not catch up quickly refuses it.
///
/// A refusal is an [UnusableStateException], which means that another server should answer.
/// Independently of these states, a server [is unconfirmed][#isUnconfirmed] from its start until it
/// has led or caught up with a leader. It then gives no [Freshness#LEADERLESS] answers.
///
/// **Invariants.**
///
/// - After a barrier with the result [Freshness#CURRENT], [#snapshot] has every write that was
///   acknowledged before the barrier was requested. That result comes only from a successful
///   [ReplicatedLog#tryReadBarrier], which completes after those writes were applied here. A
///   snapshot from before the barrier has no such guarantee.
/// - That result also waits until [StateUpgrade] has raised the version of a new or old state.
///   Until then, a follower treats an old state as not loaded.
/// - A weaker result is returned only if the [QueryOptions] permit it. A stale query whose limit of
///   age or minimum index is not met is treated as a default one.
/// - A stale query does not go back in time. If its sender has seen a later state through another
///   server, this one catches up first or refuses. Without a leader it cannot, and then answers
///   from its older state, except for a blocking query that names the index of a later answer.
/// - [#snapshot] returns no state that is known to be invalid. The barrier cannot ensure this:
///   stale reads skip it, and the state can become invalid afterwards. So [#snapshot] checks before
///   it reads the store, in case a repair ends meanwhile, and after, in case one begins.
///
/// Threading: thread-safe.
public final class ReadBarrier implements ReplicaStatus {
  private static final CompletableFuture<Void> COMPLETED = CompletableFuture.completedFuture(null);

  private static final CompletableFuture<Freshness> CURRENT =
      CompletableFuture.completedFuture(Freshness.CURRENT);
  private static final CompletableFuture<Freshness> STALE =
      CompletableFuture.completedFuture(Freshness.STALE);
  private static final String BEHIND = "this server is behind the leader";

  private final ReplicatedLog<Outcome> log;
  private final Store store;
  private final BarrierWait leaderWait;

  /// Waits for an election, but not once this server has lost its leader.
  private final BarrierWait electionWait;

  private final AtomicLong relayedIndex = new AtomicLong();
  private final ClientActivity activity;

  public ReadBarrier(ReplicatedLog<Outcome> log, Store store, BarrierWait leaderWait) {
    this.log = log;
    this.store = store;
    this.leaderWait = leaderWait;
    electionWait = leaderWait.unless(() -> contact().isLeaderless());
    activity = new ClientActivity(leaderWait.clock());
  }

  public ClientActivity activity() {
    return activity;
  }

  /// Completes when [#snapshot] satisfies the consistency mode. If `isDone` is true, the caller can
  /// continue on its own thread; otherwise the future completes on a thread of the log, which must
  /// not be blocked. Fails with an `ApiException`, which is an [UnusableStateException] if the
  /// leader has to answer.
  public CompletableFuture<Void> barrier(Consistency consistency) {
    return barrier(consistency, CallerId.SYSTEM);
  }

  private CompletableFuture<Void> barrier(Consistency consistency, CallerId caller) {
    return switch (consistency) {
      case STALE -> COMPLETED;
      case DEFAULT, CONSISTENT ->
          leaderWait.call(caller, () -> attempt(needsOtherServer(), ReadBarrier::behind));
    };
  }

  /// As [#barrier(Consistency)], but applies the query's limits for stale and leaderless answers,
  /// and returns the guarantee that the answer will have.
  ///
  /// @param caller is charged for the request while it waits for a leader
  /// @param seenIndex the highest index of the state that the sender has seen
  /// @param holds false to fail at once if this server has lost its leader
  public CompletableFuture<Freshness> barrier(
      QueryOptions options, CallerId caller, long seenIndex, boolean holds) {
    long index = index();
    boolean isBehind = index < seenIndex;
    // A greater index than the sender has seen is from another cluster, or made up.
    boolean mustCatchUp =
        options.blocks() && index < options.index() && options.index() <= seenIndex;
    boolean mayLackLeader = permitsMissingLeader(options) && !mustCatchUp;
    boolean isStale = isRecentEnough(options);
    if (!isBehind || (!mustCatchUp && contact().isLeaderless())) {
      if (mayLackLeader && !contact().knownLeader()) {
        return CompletableFuture.completedFuture(Freshness.LEADERLESS);
      }
      if (isStale) {
        return isBehind ? CompletableFuture.completedFuture(fromOlderState(options)) : stale();
      }
    }
    CompletableFuture<Void> confirmed =
        holds && !isStale ? barrier(Consistency.DEFAULT, caller) : barrierUnlessLeaderless(caller);
    if (confirmed.state() == Future.State.SUCCESS && !isBehind) {
      return CURRENT;
    }
    return confirmed.handle((_, failure) -> {
      if (failure == null) {
        forgetIfUnreached(seenIndex);
        return isStale ? Freshness.STALE : Freshness.CURRENT;
      }
      if (LogErrors.isNoLeader(failure) && !UnusableStateException.caused(failure)) {
        if (mayLackLeader) {
          return Freshness.LEADERLESS;
        }
        if (isStale && !mustCatchUp) {
          return fromOlderState(options);
        }
      }
      throw LogErrors.translate(failure);
    });
  }

  /// The first reader of a follower must not miss what that has put off while it had none.
  private CompletableFuture<Freshness> stale() {
    CompletableFuture<Void> applied = log.deferredApplied();
    return applied.isDone() ? STALE : applied.thenApply(_ -> Freshness.STALE);
  }

  /// A blocking query does not go back, and may be answered long after the leader has returned.
  private static Freshness fromOlderState(QueryOptions options) {
    return options.blocks() ? Freshness.STALE : Freshness.BEHIND;
  }

  private CompletableFuture<Void> barrierUnlessLeaderless(CallerId caller) {
    return electionWait.call(
        caller,
        () ->
            contact().isLeaderless()
                ? CompletableFuture.failedFuture(
                    new LogException(LogException.Reason.NO_LEADER, "the leader is silent"))
                : attempt(needsOtherServer(), ReadBarrier::behind));
  }

  /// An index that a current state has not reached is from another cluster.
  private void forgetIfUnreached(long seenIndex) {
    if (index() < seenIndex) {
      relayedIndex.compareAndSet(seenIndex, 0);
    }
  }

  @Override
  public void recordRelayed(long index) {
    relayedIndex.accumulateAndGet(index, Math::max);
  }

  @Override
  public long relayedIndex() {
    return relayedIndex.get();
  }

  @Override
  public boolean isStuckBehindItsAnswers() {
    return index() < relayedIndex() && contact().isLeaderless();
  }

  /// Whether the query of a client of this server accepts a stale answer, and the present state is
  /// recent enough for it, so that the leader need not be asked.
  public boolean permitsStale(QueryOptions options) {
    return isRecentEnough(options) && index() >= relayedIndex() && log.deferredApplied().isDone();
  }

  private boolean isRecentEnough(QueryOptions options) {
    return options.consistency() == Consistency.STALE
        && options.minIndex() <= index()
        && (options.maxStale().equals(QueryOptions.ANY_AGE)
            || contact().last().compareTo(options.maxStale()) <= 0);
  }

  private boolean permitsMissingLeader(QueryOptions options) {
    return !isUnconfirmed()
        && !options.maxLeaderless().isNegative()
        && options.maxLeaderless().compareTo(contact().last()) >= 0;
  }

  /// Like a default [#barrier(Consistency)], for callers that cannot turn to another server: a
  /// healthy follower has `rpc_hold_timeout` to catch up, even if it has no state yet.
  public CompletableFuture<Void> catchUp() {
    return leaderWait.call(
        CallerId.SYSTEM,
        () ->
            attempt(
                isTooDegraded(), () -> new LogException(LogException.Reason.NO_LEADER, BEHIND)));
  }

  /// Waits for a change that a new leader makes on its own initiative. Completes when the local
  /// state passes the test, or after `rpc_hold_timeout`. Never fails.
  public CompletableFuture<Void> awaitLeaderDuty(Predicate<Snapshot> isDone) {
    return leaderWait
        .call(
            CallerId.SYSTEM,
            () ->
                isDone.test(store.snapshot())
                    ? COMPLETED
                    : CompletableFuture.failedFuture(
                        new LogException(LogException.Reason.NO_LEADER, "the leader is starting")))
        .exceptionally(_ -> null);
  }

  @Override
  public boolean isUnconfirmed() {
    return log.health().startup().phase() != Startup.Phase.CONFIRMED && !log.leads();
  }

  private CompletableFuture<Void> attempt(boolean refuses, Supplier<RuntimeException> ifBehind) {
    if (refuses) {
      return CompletableFuture.failedFuture(refusal());
    }
    CompletableFuture<Boolean> barrier = log.tryReadBarrier();
    if (barrier.state() == Future.State.SUCCESS
        && barrier.resultNow()
        && !store.snapshot().awaitsVersion()) {
      return COMPLETED;
    }
    return barrier.thenAccept(current -> {
      if (!current) {
        throw ifBehind.get();
      }
      if (store.snapshot().awaitsVersion()) {
        throw StateUpgrade.notInitialized();
      }
    });
  }

  @Override
  public boolean prefersLeader() {
    return !(log.health().condition().isHealthy() && hasState()) && followsLeader();
  }

  private boolean followsLeader() {
    return !log.leads() && log.leader().isPresent();
  }

  private boolean isTooDegraded() {
    ServerCondition condition = log.health().condition();
    return !condition.hasValidState() || (!condition.isHealthy() && followsLeader());
  }

  /// Whether the state has been loaded or fetched. A leader's state always counts, even if it is
  /// empty, as in a new cluster.
  private boolean hasState() {
    return (log.health().startup().hasState() && !store.snapshot().isOfOldRelease()) || log.leads();
  }

  @Override
  public boolean hasValidState() {
    return log.health().condition().hasValidState() && hasState();
  }

  @Override
  public boolean needsOtherServer() {
    return prefersLeader() || !hasValidState();
  }

  /// Whether other agents should stop using this server. Unless it is damaged, they keep using it
  /// while no server is known to be healthy.
  public boolean divertsAgents() {
    return !log.health().condition().hasValidState()
        || (prefersLeader()
            && log.health().peers().values().stream().anyMatch(ServerCondition::isHealthy));
  }

  @Override
  public UnusableStateException refusal() {
    ServerCondition condition = log.health().condition();
    if (!condition.hasValidState()) {
      return new UnusableStateException(
          "this server has no valid state ("
              + Ascii.lower(condition.cause().name()).replace('_', ' ')
              + ") and needs a cluster leader to answer");
    }
    return log.leader().isPresent() ? behind() : new UnusableStateException(LogErrors.NO_LEADER);
  }

  private static UnusableStateException behind() {
    return new UnusableStateException(BEHIND);
  }

  /// The latest state of this server.
  ///
  /// @throws UnusableStateException unless it [is valid][#hasValidState]
  public Snapshot snapshot() {
    // The state may be repaired or discarded between a check and the read.
    boolean wasValid = hasValidState();
    Snapshot snapshot = store.snapshot();
    if (!wasValid || !hasValidState()) {
      throw refusal();
    }
    return snapshot;
  }

  /// The latest state even if it is invalid. Never answer or authorize a request from its rows.
  public Snapshot uncheckedSnapshot() {
    return store.snapshot();
  }

  @Override
  public boolean leads() {
    return log.leads();
  }

  @Override
  public long index() {
    return store.snapshot().index();
  }

  @Override
  public long generation() {
    return store.generation();
  }

  @Override
  public Contact contact() {
    if (log.leads()) {
      return Contact.LEADER;
    }
    return new Contact(log.leader().isPresent(), log.lastContact());
  }
}

package org.consulkv.server.engine.blocking;

import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.RequestTrace;
import org.consulkv.server.engine.blocking.QueryEvaluator.Evaluation;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.Watch;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// All waiters with equal queries: they share one evaluation and one registration of watches.
///
/// The group is armed, being evaluated, or pausing after the answer to a large query. While it is
/// armed, no waiter's index is below that of the last evaluation, and nothing that this evaluation
/// read has changed since, unless a refresh has already been scheduled. While it is not armed, an
/// evaluation is in progress or due that will consider every waiter. A change after an evaluation
/// fires the watches from that evaluation, or is detected when they are armed, so no waiter misses
/// it.
///
/// A waiter that joins during a refresh may have seen a later state than that refresh reads. If the
/// state has changed meanwhile, the next refresh answers it.
///
/// If the last response was large, a refresh that is due first waits for a turn in the
/// [LargeResultShare]. The group stays armed or pausing meanwhile, like one whose executor is busy.
///
/// Clients that arrive during a pause do not get the previous result, because it may be older than
/// a write that they have seen.
///
/// Threading: guarded by its own lock. Queries are evaluated and results delivered without the
/// lock, and the apply thread never takes it.
final class QueryGroup<R> implements LargeResultShare.Turn {
  enum Joined {
    PARKED,
    PASSED,
    CLOSED
  }

  private final BlockingQueries engine;
  private final BlockingQuery<R> query;

  /// The caller that has asked first. Long evaluations run in its turns.
  private final long number;

  private final CallerId owner;

  private @Nullable WaiterList<R> chains;
  private int size;
  private long greatestAskedIndex;
  private long restoreIndex;
  private boolean armed;
  private boolean closed;
  private boolean paused;
  private boolean large;

  /// The estimated cost of an evaluation if a refresh needs a turn, otherwise 0.
  private volatile long turnNanos;

  /// Whether a refresh runs inside a method that holds the lock.
  private boolean isNested;

  private long evaluatedIndex;

  /// The number of the last refresh that has begun. It may overflow.
  private int refreshes;

  /// The least index of the waiters that have joined since then.
  private long leastLateIndex = Long.MAX_VALUE;

  /// Set from when a refresh is scheduled until the group is armed again, so that there is one.
  private final AtomicBoolean refreshIsDue = new AtomicBoolean(true);

  private @Nullable Watch registration;

  /// The result for waits that ended without a change. No budget counts its memory, so the garbage
  /// collector must be able to reclaim it.
  private @Nullable SoftReference<Indexed<R>> shared;

  private long sharedIndex;

  /// When the last refresh was scheduled, which ends the wait of those that it answers.
  private volatile long scheduledNanos;

  private volatile @Nullable Executor runner;
  private long queryBytes;

  /// @param queryBytes memory that is counted for the query until the group is closed
  QueryGroup(
      BlockingQueries engine,
      BlockingQuery<R> query,
      CallerId owner,
      long queryBytes,
      long restoreIndex) {
    number = engine.nextGroupNumber();
    this.owner = owner;
    this.queryBytes = queryBytes;
    this.engine = engine;
    this.query = query;
    this.restoreIndex = restoreIndex;
  }

  /// Increases with each group of the engine.
  long number() {
    return number;
  }

  CallerId owner() {
    return owner;
  }

  BlockingQueries engine() {
    return engine;
  }

  BlockingQuery<R> query() {
    return query;
  }

  /// Returns the bytes that were counted for the query; 0 when called again.
  synchronized long takeQueryBytes() {
    long counted = queryBytes;
    queryBytes = 0;
    return counted;
  }

  synchronized Joined join(WaitingCall<R> member) {
    if (closed) {
      return Joined.CLOSED;
    }
    boolean passes =
        (armed || paused)
            && BlockingQueries.passes(evaluatedIndex, restoreIndex, member.askedIndex);
    // A refresh does not answer a waiter whose greater index is from before a restore.
    if (passes && (!large || member.askedIndex > evaluatedIndex)) {
      return Joined.PASSED;
    }
    engine.admit(member.waiter());
    member.waiter().trace().enter(RequestTrace.Phase.WAIT);
    Executor executor = member.waiter().executor();
    chain(executor).add(member);
    size++;
    greatestAskedIndex =
        size == 1 ? member.askedIndex : Math.max(greatestAskedIndex, member.askedIndex);
    member.joinedAfter = refreshes;
    leastLateIndex = Math.min(leastLateIndex, member.askedIndex);
    runner = executor;
    if (passes) {
      refreshIfArmed();
    }
    return Joined.PARKED;
  }

  private void refreshIfArmed() {
    if (armed) {
      armed = false;
      changed();
    }
  }

  /// Registers the group for its query and arms the watches of the first evaluation. Both happen
  /// under the lock, so that no waiter can join whose index that evaluation has already passed.
  ///
  /// @return false if there is already another group for the query
  synchronized boolean open(WatchSet watches, Evaluation<R> evaluation) {
    if (!engine.opened(this)) {
      return false;
    }
    arm(watches, evaluation);
    return true;
  }

  /// Registers the group without waiters and starts its pause; closes it if there is another one.
  synchronized void openPaused(Evaluation<R> evaluation) {
    if (engine.opened(this)) {
      pause(evaluation);
    } else {
      close();
    }
  }

  /// Registers the group, whose waiter is behind, and pauses until its turn.
  ///
  /// @return false if there is already another group for the query
  synchronized boolean openQueued(Evaluation<R> evaluation) {
    if (!engine.opened(this)) {
      return false;
    }
    markPaused(evaluation);
    scheduleRefresh();
    return true;
  }

  private void pause(Evaluation<R> evaluation) {
    markPaused(evaluation);
    engine.afterPause(evaluation, this::resume);
  }

  private void markPaused(Evaluation<R> evaluation) {
    paused = true;
    noteSize(evaluation);
    evaluatedIndex = evaluation.result().index();
  }

  private void noteSize(Evaluation<R> evaluation) {
    large = BlockingQueries.isLarge(evaluation);
    turnNanos =
        evaluation.hasLargeResponse() ? LargeResultShare.evaluationNanos(evaluation.rows() + 1) : 0;
  }

  /// Ends the pause. A group that needs a turn keeps pausing until then even without waiters,
  /// because a client that finds no group causes an evaluation without a turn.
  private void resume() {
    if (turnNanos == 0) {
      closeIfEmpty();
    }
    scheduleRefresh();
  }

  private synchronized void closeIfEmpty() {
    if (size == 0 && !closed) {
      close();
    }
  }

  @Override
  public long beginTurn() {
    closeIfEmpty();
    long nanos = runner == null ? 0 : turnNanos;
    startRefresh();
    return nanos;
  }

  /// Removes a waiter whose wait has ended. The last one closes the group.
  synchronized void leave(WaitingCall<R> member) {
    WaiterList<R> chain = member.chain;
    if (chain == null || chain.detached) {
      return;
    }
    chain.remove(member);
    size--;
    if (size == 0) {
      close();
    }
  }

  /// Waits for changes to what an evaluation read. If something has changed already, a refresh has
  /// been scheduled when this returns. Closes the group if all waiters have left meanwhile.
  private void arm(WatchSet watches, Evaluation<R> evaluation) {
    if (closed) {
      return;
    }
    if (size == 0) {
      close();
      return;
    }
    armed = true;
    noteSize(evaluation);
    evaluatedIndex = evaluation.result().index();
    refreshIsDue.set(false);
    Watch watching = watches.onChange(this::changed);
    if (!watching.isDone()) {
      registration = watching;
    }
  }

  /// The current result, cached while the state does not change.
  Indexed<R> current(QueryLength length) {
    Snapshot snapshot = engine.snapshot();
    synchronized (this) {
      Indexed<R> known = shared == null ? null : shared.get();
      if (known != null && sharedIndex == snapshot.index()) {
        return known;
      }
    }
    Indexed<R> fresh = QueryEvaluator.evaluate(query, snapshot, WatchSet.NONE, length);
    synchronized (this) {
      if (!closed && snapshot.reservation() == null) {
        shared = new SoftReference<>(fresh);
        sharedIndex = snapshot.index();
      }
    }
    return fresh;
  }

  /// Called on any thread after something that the last evaluation read was replaced.
  private void changed() {
    if (!refreshIsDue.getAndSet(true)) {
      scheduleRefresh();
    }
  }

  private void scheduleRefresh() {
    if (turnNanos == 0) {
      startRefresh();
    } else {
      engine.share().await(this);
    }
  }

  private void startRefresh() {
    scheduledNanos = RequestTrace.nowNanos();
    Executor executor = runner;
    if (executor != null) {
      engine.run(executor, this::refreshUnlessNested);
    }
  }

  /// Refreshes the group, on another thread if this one is already doing so.
  ///
  /// The executor of the agent's own queries runs a refresh on the calling thread, which is inside
  /// [#arm] if a watch fires as it is armed. That can repeat without end: a snapshot is visible
  /// before the writer has notified all its tables, and until then a watch for a key that it has
  /// removed fires at once. The writer may be this very thread.
  private void refreshUnlessNested() {
    if (!Thread.holdsLock(this)) {
      refresh(QueryLength.SHORT);
    } else if (isNested) {
      engine.evaluator().execute(owner, this::refreshLong);
    } else {
      isNested = true;
      try {
        refresh(QueryLength.SHORT);
      } finally {
        isNested = false;
      }
    }
  }

  /// Evaluates the query again, delivers the result to the waiters with a lower index, and arms the
  /// watches for the others.
  private void refresh(QueryLength length) {
    long wokenNanos = scheduledNanos;
    long chargedNanos = turnNanos;
    long startNanos = chargedNanos == 0 ? 0 : engine.share().nowNanos();
    var watches = new WatchSet();
    Snapshot snapshot = beginRefresh();
    Evaluation<R> evaluation;
    try {
      evaluation =
          QueryEvaluator.ifShort(() -> QueryEvaluator.measure(query, snapshot, watches, length));
    } catch (RuntimeException failure) {
      fail(failure);
      return;
    }
    if (evaluation == null) {
      engine.evaluator().execute(owner, this::refreshLong);
      return;
    }
    if (chargedNanos > 0) {
      engine.share().charge(engine.share().measuredSince(startNanos) - chargedNanos);
    }
    Indexed<R> result = evaluation.result();
    WaiterList<R> passed;
    synchronized (this) { // otherwise a waiter that joins in between would be missed
      boolean keepsLate = leastLateIndex < result.index() && isOutdated(snapshot);
      passed = takePassed(evaluation, snapshot.restoreIndex(), keepsLate);
      if (passed != null && BlockingQueries.isLarge(evaluation)) {
        pause(evaluation);
      } else {
        arm(watches, evaluation);
      }
      if (keepsLate) {
        refreshIfArmed();
      }
    }
    if (evaluation.hasLargeResponse()) {
      ResultDelivery.startPaced(engine, passed, evaluation);
      return;
    }
    for (WaiterList<R> chain = passed; chain != null; chain = chain.next) {
      ResultDelivery.of(engine, chain, result, wokenNanos).start();
    }
  }

  /// The end of a reservation changes the state, but not its index.
  private boolean isOutdated(Snapshot snapshot) {
    Snapshot latest = engine.snapshot();
    return latest.index() != snapshot.index()
        || !Objects.equals(latest.reservation(), snapshot.reservation());
  }

  private synchronized Snapshot beginRefresh() {
    refreshes++;
    leastLateIndex = Long.MAX_VALUE;
    return engine.snapshot();
  }

  private void refreshLong() {
    synchronized (this) {
      if (closed) {
        return;
      }
    }
    refresh(QueryLength.LONG);
  }

  /// Removes and returns the waiters below the index; all of them if the state was restored,
  /// because their indexes then refer to the previous state. Of more waiters than fit into a turn,
  /// each executor gives its oldest. The others stay for the refresh that follows the pause.
  ///
  /// @param keepsLate whether the waiters that have joined during this refresh stay
  private @Nullable WaiterList<R> takePassed(
      Evaluation<R> evaluation, long newRestoreIndex, boolean keepsLate) {
    long index = evaluation.result().index();
    Predicate<WaitingCall<R>> passes =
        member -> member.askedIndex < index && !(keepsLate && member.joinedAfter == refreshes);
    double fraction = evaluation.hasLargeResponse() ? fractionInTurn(evaluation, passes) : 1;
    armed = false;
    paused = false;
    cancelWatches();
    shared = null;
    boolean all =
        (index > greatestAskedIndex && !keepsLate && fraction == 1)
            || newRestoreIndex > restoreIndex;
    restoreIndex = newRestoreIndex;
    if (all) {
      return detachAll();
    }
    WaiterList<R> passed = null;
    for (WaiterList<R> chain = chains; chain != null; chain = chain.next) {
      WaiterList<R> part = splitOff(chain, passes, fraction);
      if (part.head != null) {
        part.next = passed;
        passed = part;
      }
    }
    return passed;
  }

  private @Nullable WaiterList<R> detachAll() {
    WaiterList<R> all = chains;
    for (WaiterList<R> chain = all; chain != null; chain = chain.next) {
      chain.detached = true;
    }
    chains = null;
    size = 0;
    return all;
  }

  /// Returns the part of the passing waiters that one turn can answer, above 0 and at most 1.
  private double fractionInTurn(Evaluation<R> evaluation, Predicate<WaitingCall<R>> passes) {
    long sendNanos = 0;
    for (WaiterList<R> chain = chains; chain != null; chain = chain.next) {
      sendNanos +=
          chain.sum(member -> passes.test(member) ? evaluation.sendNanos(member.waiter()) : 0);
    }
    return Math.min(1, (double) LargeResultShare.turnLimitNanos(evaluation.rows()) / sendNanos);
  }

  /// Removes the oldest of the passing waiters, which are at the end of the list.
  private WaiterList<R> splitOff(
      WaiterList<R> chain, Predicate<WaitingCall<R>> passes, double fraction) {
    long staying = 0;
    if (fraction < 1) {
      long passing = chain.sum(member -> passes.test(member) ? 1 : 0);
      staying = passing - (long) Math.ceil(passing * fraction);
    }
    WaiterList<R> part = new WaiterList<>(chain.executor);
    part.detached = true;
    WaitingCall<R> member = chain.head;
    while (member != null) {
      WaitingCall<R> following = member.next;
      if (passes.test(member) && --staying < 0) {
        chain.remove(member);
        part.add(member);
        size--;
      }
      member = following;
    }
    return part;
  }

  /// Returns a copy of the list of waiters.
  synchronized List<WaitingCall<R>> members() {
    List<WaitingCall<R>> all = new ArrayList<>(size);
    for (WaiterList<R> chain = chains; chain != null; chain = chain.next) {
      for (WaitingCall<R> member = chain.head; member != null; member = member.next) {
        all.add(member);
      }
    }
    return all;
  }

  /// Delivers the current result to all waiters.
  void expireAll() {
    long wokenNanos = RequestTrace.nowNanos();
    Indexed<R> result;
    try {
      result = current(QueryLength.LONG);
    } catch (RuntimeException failure) {
      fail(failure);
      return;
    }
    for (WaiterList<R> chain = closeForAll(); chain != null; chain = chain.next) {
      ResultDelivery.of(engine, chain, result, wokenNanos).start();
    }
  }

  private synchronized @Nullable WaiterList<R> closeForAll() {
    WaiterList<R> all = detachAll();
    close();
    return all;
  }

  private void fail(RuntimeException failure) {
    WaiterList<R> all = closeForAll();
    for (WaiterList<R> chain = all; chain != null; chain = chain.next) {
      ResultDelivery.of(engine, chain, failure).start();
    }
  }

  private void close() {
    closed = true;
    shared = null;
    runner = null;
    cancelWatches();
    if (turnNanos > 0) {
      engine.share().cancel(this);
    }
    engine.closed(this);
  }

  private void cancelWatches() {
    if (registration != null) {
      registration.cancel();
      registration = null;
    }
  }

  private WaiterList<R> chain(Executor executor) {
    for (WaiterList<R> chain = chains; chain != null; chain = chain.next) {
      if (chain.executor.equals(executor)) {
        return chain;
      }
    }
    WaiterList<R> added = new WaiterList<>(executor);
    added.next = chains;
    chains = added;
    return added;
  }
}

package org.consulkv.server.engine.blocking;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.blocking.QueryEvaluator.Evaluation;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Evaluates blocking queries, and evaluates them again when something that they read has changed.
///
/// Equal queries are coalesced in one [QueryGroup], which registers the watches. A change therefore
/// costs one evaluation per group and one task per executor, regardless of the number of waiters. A
/// waiter is an object in a list and needs no thread.
///
/// A query that visits many rows pauses after each answer. The changes and the waiters that arrive
/// meanwhile share the next evaluation, so its cost per second does not grow with either. The
/// groups with large responses then also wait for their turn in the [LargeResultShare].
///
/// Threading: thread-safe. The apply thread only starts a task; queries are evaluated on the
/// executor of one of the waiters, or by the [QueryEvaluator] if they are long.
public final class BlockingQueries {
  /// Queries up to this size are limited only by their number, not by their total size.
  private static final int SHORT_BYTES = 16 * 1024;

  /// The memory of a watch on one part of the state.
  private static final int WATCH_BYTES = 48;

  /// Queries that visit fewer rows pause only if their response is large.
  private static final long LARGE_ROWS = 1024;

  /// About ten times as long as it takes to evaluate and encode a row.
  private static final long PAUSE_NANOS_PER_ROW = 20_000;

  private static final long MAX_PAUSE_NANOS = 1_000_000_000;

  private final Timers timers;
  private final LargeResultShare share;
  private final QueryEvaluator evaluator;
  private final Supplier<Snapshot> snapshots;
  private final Executor fallback;

  private final Account memory;
  private final Account parked;
  private final AtomicLong groupNumbers = new AtomicLong();
  private final ConcurrentHashMap<OrderedKey, QueryGroup<?>> groups = new ConcurrentHashMap<>();

  /// @param snapshots provides the latest state
  /// @param fallback evaluates long queries, and those of groups whose own executors have been shut
  ///   down
  /// @param limit maximum number of waiters, of which one caller gets seven eighths
  /// @param memory counts long queries
  public BlockingQueries(
      Supplier<Snapshot> snapshots,
      Clock clock,
      Timers timers,
      Executor fallback,
      int limit,
      Account memory) {
    this(
        snapshots,
        new LargeResultShare(clock, timers, Runtime.getRuntime().availableProcessors()),
        timers,
        fallback,
        limit,
        memory);
  }

  BlockingQueries(
      Supplier<Snapshot> snapshots,
      LargeResultShare share,
      Timers timers,
      Executor fallback,
      int limit,
      Account memory) {
    this.share = share;
    this.timers = timers;
    this.memory = memory;
    this.snapshots = snapshots;
    this.fallback = fallback;
    parked = Account.ofSlots(limit);
    evaluator = new QueryEvaluator(fallback, memory, timers);
  }

  public QueryEvaluator evaluator() {
    return evaluator;
  }

  /// Delivers the result on this thread if it is newer than what the client has seen ([#passes]),
  /// otherwise as soon as it is. A long query is always answered later, and a large one that has
  /// just been answered after its pause. A large response may also wait for its turn.
  ///
  /// @param bytes memory of the query
  /// @param askedIndex the index that the client has seen
  /// @throws ApiException if too many queries are waiting
  /// @throws RuntimeException if the first evaluation fails
  public <R> ParkedQuery ask(
      BlockingQuery<R> query, long bytes, long askedIndex, Waiter<R> waiter) {
    ParkedQuery asked =
        QueryEvaluator.ifShort(() -> ask(query, bytes, askedIndex, waiter, QueryLength.SHORT));
    if (asked != null) {
      return asked;
    }
    return evaluator.defer(
        bytes, waiter, later -> ask(query, bytes, askedIndex, later, QueryLength.LONG));
  }

  private <R> ParkedQuery ask(
      BlockingQuery<R> query, long bytes, long askedIndex, Waiter<R> waiter, QueryLength length) {
    while (true) {
      QueryGroup<R> group = find(query);
      if (group == null) {
        ParkedQuery opened = open(query, bytes, askedIndex, waiter, length);
        if (opened != null) {
          return opened;
        }
      } else {
        WaitingCall<R> member = new WaitingCall<>(waiter, askedIndex, group);
        switch (group.join(member)) {
          case PARKED -> {
            return member;
          }
          case PASSED -> {
            waiter.answer(indexedFor(askedIndex, group.current(length)));
            return ParkedQuery.ANSWERED;
          }
          case CLOSED -> {} // its last waiter has just left: create another group
        }
      }
    }
  }

  /// Whether a result is newer than what the client has seen: its index is greater, or the client's
  /// index is from before the last restore.
  static boolean passes(long index, long restoreIndex, long askedIndex) {
    return index > askedIndex || (index < askedIndex && askedIndex < restoreIndex);
  }

  /// Returns a result with the index for this client. A client that has seen a greater index before
  /// a restore gets the index of the restore: some clients never go back to a lower index and would
  /// otherwise send the same request again and again.
  private <R> Indexed<R> indexedFor(long askedIndex, Indexed<R> result) {
    return result.index() > askedIndex
        ? result
        : new Indexed<>(Math.max(result.index(), snapshot().restoreIndex()), result.value());
  }

  /// Evaluates a query that has no group yet; null if another thread has created the group
  /// meanwhile.
  private <R> @Nullable ParkedQuery open(
      BlockingQuery<R> query, long bytes, long askedIndex, Waiter<R> waiter, QueryLength length) {
    var watches = new WatchSet();
    Snapshot snapshot = snapshots.get();
    Evaluation<R> evaluation = QueryEvaluator.measure(query, snapshot, watches, length);
    Indexed<R> result = evaluation.result();
    long groupBytes = bytes + (long) WATCH_BYTES * watches.size();
    long counted = groupBytes <= SHORT_BYTES ? 0 : groupBytes;
    boolean passes = passes(result.index(), snapshot.restoreIndex(), askedIndex);
    // The waiters that join during a pause keep the group, so its memory counts from now on.
    boolean hasGroup = (!passes || isLarge(evaluation)) && reserve(waiter.caller(), counted);
    boolean needsTurn =
        hasGroup && evaluation.hasLargeResponse() && result.index() > askedIndex && share.isBusy();
    if (passes && !needsTurn) {
      if (hasGroup) {
        new QueryGroup<>(this, query, waiter.caller(), counted, snapshot.restoreIndex())
            .openPaused(evaluation);
      }
      answerAtOnce(waiter, askedIndex, evaluation);
      return ParkedQuery.ANSWERED;
    }
    if (!hasGroup) {
      throw tooLong();
    }
    QueryGroup<R> group =
        new QueryGroup<>(this, query, waiter.caller(), counted, snapshot.restoreIndex());
    WaitingCall<R> member = new WaitingCall<>(waiter, askedIndex, group);
    try {
      group.join(member);
    } catch (ApiException refused) {
      release(group);
      throw refused;
    }
    if (!(needsTurn ? group.openQueued(evaluation) : group.open(watches, evaluation))) {
      group.leave(member);
      ended(waiter.caller(), 1);
      return null;
    }
    return member;
  }

  private <R> void answerAtOnce(Waiter<R> waiter, long askedIndex, Evaluation<R> evaluation) {
    // An answer that has passed queued turns is not charged, because many could starve those.
    boolean charges = evaluation.hasLargeResponse() && !share.isBusy();
    long startNanos = charges ? share.nowNanos() : 0;
    waiter.answer(indexedFor(askedIndex, evaluation.result()));
    if (charges) {
      share.charge(
          LargeResultShare.evaluationNanos(evaluation.rows())
              + Math.max(evaluation.sendNanos(waiter), share.measuredSince(startNanos)));
    }
  }

  static boolean isLarge(Evaluation<?> evaluation) {
    return evaluation.rows() >= LARGE_ROWS || evaluation.hasLargeResponse();
  }

  /// Runs a task after the pause that follows the evaluation of a large query.
  void afterPause(Evaluation<?> evaluation, Runnable task) {
    after(Math.min(evaluation.rows() * PAUSE_NANOS_PER_ROW, MAX_PAUSE_NANOS), task);
  }

  /// Runs a task after a delay, on the thread of the timers.
  void after(long nanos, Runnable task) {
    timers.after(Duration.ofNanos(nanos), task);
  }

  LargeResultShare share() {
    return share;
  }

  /// Ends all waits, as if their time was up: the waiters receive the current result.
  public void expireAll() {
    oldestFirst().forEach(QueryGroup::expireAll);
  }

  /// Fails the waits that pass a test.
  public void failIf(Predicate<Waiter<?>> test, RuntimeException failure) {
    for (QueryGroup<?> group : oldestFirst()) {
      for (WaitingCall<?> member : group.members()) {
        if (test.test(member.waiter())) {
          member.fail(failure);
        }
      }
    }
  }

  /// Number of waiters.
  public int parked() {
    return (int) parked.usedBytes();
  }

  /// Whether another caller than this agent waits.
  public boolean hasWaitingClients() {
    return parked.usedBytes() > parked.usedBytes(CallerId.SYSTEM);
  }

  /// Number of different queries that have waiters, or pause.
  public int groups() {
    return groups.size();
  }

  Snapshot snapshot() {
    return snapshots.get();
  }

  /// Counts one more waiter.
  void admit(Waiter<?> waiter) {
    admit(waiter.caller());
  }

  /// Counts a request that waits elsewhere, such as for a lock, until the result is run.
  ///
  /// @throws ApiException if too many queries are waiting
  public Runnable countWaiter(CallerId caller, long bytes) {
    long counted = bytes <= SHORT_BYTES ? 0 : bytes;
    admit(caller);
    if (!reserve(caller, counted)) {
      ended(caller, 1);
      throw tooLong();
    }
    return () -> {
      ended(caller, 1);
      if (counted > 0) {
        memory.release(caller, counted);
      }
    };
  }

  private static ApiException tooLong() {
    return new ApiException(
        ErrorKind.TOO_MANY_REQUESTS, "Too many long blocking queries are waiting");
  }

  private void admit(CallerId caller) {
    if (!parked.tryReserve(caller, 1)) {
      throw new ApiException(
          ErrorKind.TOO_MANY_REQUESTS,
          "Too many blocking queries are waiting (limit " + parked.limitBytes() + ")");
    }
  }

  /// Counts the memory of one more group; returns false if there is no room for it.
  private boolean reserve(CallerId caller, long bytes) {
    // An empty account would grant any size, and no protocol limits the watches of a query.
    return bytes == 0 || (bytes <= memory.limitBytes() / 4 * 3 && memory.tryReserve(caller, bytes));
  }

  private void release(QueryGroup<?> group) {
    long bytes = group.takeQueryBytes();
    if (bytes > 0) {
      memory.release(group.owner(), bytes);
    }
  }

  void ended(CallerId caller, int waiters) {
    parked.release(caller, waiters);
  }

  /// Registers the group for its query; false if there is another one.
  long nextGroupNumber() {
    return groupNumbers.incrementAndGet();
  }

  /// The order of the map differs between processes, because queries hash by identity.
  private List<QueryGroup<?>> oldestFirst() {
    return groups.values().stream().sorted(Comparator.comparingLong(QueryGroup::number)).toList();
  }

  boolean opened(QueryGroup<?> group) {
    return groups.putIfAbsent(new OrderedKey(group.query()), group) == null;
  }

  void closed(QueryGroup<?> group) {
    groups.remove(new OrderedKey(group.query()), group);
    release(group);
  }

  /// Runs a task on the waiters' executor, or on the fallback if that has been shut down.
  void run(Executor executor, Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException ended) {
      fallback.execute(task);
    }
  }

  @SuppressWarnings("unchecked") // equal queries are records of one type, so they have the same R
  private <R> @Nullable QueryGroup<R> find(BlockingQuery<R> query) {
    return (QueryGroup<R>) groups.get(new OrderedKey(query));
  }
}

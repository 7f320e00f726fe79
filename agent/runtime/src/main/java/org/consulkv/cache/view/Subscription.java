package org.consulkv.cache.view;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.cache.view.SubscriptionState.Closed;
import org.consulkv.cache.view.SubscriptionState.Empty;
import org.consulkv.cache.view.SubscriptionState.Idle;
import org.consulkv.cache.view.SubscriptionState.Live;
import org.consulkv.cache.view.SubscriptionState.Unconfirmed;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.rate.TokenBucket;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.RetryAfter;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.routing.operation.Reply;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.engine.view.ViewChanges;
import org.consulkv.state.HeapSize;
import org.consulkv.state.radix.ChangeSignal;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one view up to date. While the view is _followed_, a loop of blocking calls (polls) waits
/// for changes. Readers that need a more recent answer make calls of their own, which they share.
/// So several calls can be in flight, to different servers, and be answered in any order. Answers,
/// failed polls and invalidations move the view between the five kinds of [SubscriptionState].
///
/// Invariants:
///
/// - The view never moves back within one timeline (the same cluster and snapshot restore), unless
///   the servers have returned to a copy of their data.
/// - The copy is replaced only by an answer that was computed for the view that it replaces.
/// - A reader's call succeeds only if the view is at least as recent as the answer to that call.
///
/// Each call states the position of the view and the highest state index seen so far. A server that
/// is behind that index catches up or fails the call, so its answer is not older than the view. The
/// answer is applied, under the lock, only if the view is still the one that the call started from.
/// Otherwise another answer has overtaken it, and it is discarded. A reader's call is then
/// repeated, unless the view has already reached the position of the discarded answer.
///
/// A view is followed only while that saves calls: while a blocking query waits on it, and for a
/// time after a read. That time is short after the first read, because most reads that are not
/// repeated soon never are. Following also ends once many polls have returned without a read,
/// because the next reader then gets all further changes with a single call.
///
/// Threading: thread-safe; guarded by its own lock. Futures and signals complete without it.
final class Subscription<E> {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration WAIT = Duration.ofMinutes(4);

  // For how long a view is followed after its first read, and after any other. It stays in memory.
  private static final Duration TRIAL = Duration.ofSeconds(10);
  private static final Duration IDLE = Duration.ofMinutes(20);

  /// More than the queries of one DNS lookup, which asks for up to three types.
  private static final int POPULAR_READS = 4;

  private static final int MAX_UNREAD_POLLS = 32;
  private static final Duration REFUSAL_PAUSE = Duration.ofSeconds(30);

  /// Blocking queries wait through refusals because of load for this long, and are then forwarded.
  private static final Duration MAX_OVERLOAD = Duration.ofMinutes(1);

  private static final int BASE_BYTES = 1024;

  private final long number;
  private final Views.Key key;
  private final Subject<E> subject;
  private final long subjectBytes;
  private final Views views;
  private final ViewContext context;
  private final PeriodicTask loop;
  private final TokenBucket rate;
  private final SharedCall stale;
  private final SharedCall linearizable;

  private volatile SubscriptionState<E> state = new Empty<>(new ChangeSignal());

  /// The provenance of the latest applied reply. It is kept when the copy is dropped, so that the
  /// next view is not older.
  private volatile Provenance known = Provenance.NONE;

  private volatile String token = "";
  private volatile @Nullable BoundedCache<Subscription<?>, Subscription<?>> share;
  private volatile boolean isForDns;

  /// The number of reads, capped at [#POPULAR_READS].
  private volatile int reads;

  private volatile long readNanos;
  private volatile int unreadPolls;
  private volatile boolean wasRefused;
  private volatile long refusedUntilNanos;
  private volatile long followedUntilNanos;

  /// When load has refused the first and the last call of a series; null after any success.
  private volatile @Nullable Overload overload;

  private volatile Rest rest = Rest.IDLE;
  private final AtomicLong rewinds = new AtomicLong();
  private int waiters;

  /// The number of `waiters` that have not asked for a cached answer, and so are not rate limited.
  private int promptWaiters;

  private volatile @Nullable Future<?> poll;

  /// The reason why the loop pauses, if a reader may end that pause. A backoff after a failure is
  /// `NONE`, because readers must not shorten it.
  private enum Rest {
    NONE,
    IDLE,
    RATE
  }

  private record Overload(long firstNanos, long lastNanos) {}

  /// @param isPoll whether the loop makes it
  private record Call(boolean linearizable, boolean isPoll, Duration maxWait) {}

  @SuppressWarnings("unchecked") // the caller has the subject with its type
  Subscription(Views.Key key, Views views) {
    number = views.nextSubscriptionNumber();
    this.key = key;
    this.views = views;
    subject = (Subject<E>) key.subject();
    subjectBytes = HeapSize.of(key);
    context = views.context();
    readNanos = now();
    refusedUntilNanos = readNanos;
    followedUntilNanos = readNanos;
    rate =
        new TokenBucket(context.fetches().fetchRate(), context.fetches().fetchBurst(), readNanos);
    stale = sharedCall(false);
    linearizable = sharedCall(true);
    loop = new PeriodicTask("view_subscription", context.timers(), context::backoff, _ -> round());
    // Without a pause, the next poll does not wait for a tick of the timers.
    loop.on(Runnable::run).startAfter(PeriodicTask.UNTIL_WOKEN);
  }

  private SharedCall sharedCall(boolean byLeader) {
    return new SharedCall(
        () -> call(new Call(byLeader, false, Duration.ZERO)), context.workers(), context.clock());
  }

  /// Increases with each subscription of the agent.
  long number() {
    return number;
  }

  Views.Key key() {
    return key;
  }

  SubscriptionState<E> state() {
    return state;
  }

  /// Whether servers can report changes. Otherwise the view is fetched on demand.
  boolean canFollow() {
    return !(subject instanceof Action<?>);
  }

  /// Whether the agent has seen a state with this index, and the view is from an earlier one.
  boolean isBehind(long index) {
    return known.stateIndex() < index
        && index <= context.cluster().positions().of(key.datacenter()).index();
  }

  /// The copy with its present age; null if there is none that may be used without a server.
  @Nullable ViewCopy<E> lastKnown() {
    SubscriptionState<E> now = state;
    return now instanceof Unconfirmed ? null : aged(now);
  }

  private @Nullable ViewCopy<E> aged(SubscriptionState<E> of) {
    ViewCopy<E> copy = of.copy();
    return of.isLive() && copy != null
        ? copy.currentAt(now() - CachePolicy.DETECTION.toNanos())
        : copy;
  }

  /// Takes the view from before a restart. Call it before any other method.
  ///
  /// @param savedNanos when it was saved
  @SuppressWarnings("unchecked") // it is the view of this subject
  void restore(Reply<View<?>> saved, long savedNanos) {
    reads = 1;
    known = saved.provenance();
    var copy = ViewCopy.of((View<E>) saved.value(), null, known, savedNanos);
    state = new Idle<>(copy, -1, new ChangeSignal());
  }

  /// Sets the secret, which a view from the disk lacks.
  void use(String secret) {
    if (token.isEmpty()) {
      token = secret;
    }
  }

  /// The secret of the token; empty if there is none, or no reader has brought it since the view
  /// was loaded from disk.
  Optional<String> secret() {
    return Optional.of(token).filter(it -> !it.isEmpty());
  }

  /// Records a request. A blocking query counts once, however often it looks at the view.
  void countRead(Demand demand) {
    readNanos = now();
    unreadPolls = 0;
    reads = Math.min(POPULAR_READS, reads + 1);
    if (demand.isDns() && !isForDns) {
      isForDns = true;
      views.count(this);
    }
    var counted = share;
    if (counted != null) {
      var _ = counted.get(this);
    }
  }

  /// Whether it is read often enough to be followed even while it is empty.
  boolean isPopular() {
    return reads >= POPULAR_READS;
  }

  Duration unread() {
    return Duration.ofNanos(now() - readNanos);
  }

  boolean isForDns() {
    return isForDns;
  }

  /// Sets the LRU cache of [ViewMemory] in which reads of this view are recorded. The call itself
  /// counts as a read there.
  void countIn(BoundedCache<Subscription<?>, Subscription<?>> memory) {
    share = memory;
    var _ = memory.get(this);
  }

  long bytes() {
    ViewCopy<E> copy = state.copy();
    return BASE_BYTES
        + subjectBytes
        + 2L * token.length()
        + (copy == null ? 0 : copy.rowBytes() + copy.view().overheadBytes());
  }

  /// Whether a server has refused the view recently.
  boolean isRefused() {
    return now() - refusedUntilNanos < 0;
  }

  /// Whether load has just refused a call, so that a reader's call would only double its request.
  boolean isOverloaded() {
    Overload last = overload;
    return last != null && now() - last.lastNanos < RetryAfter.UNDER_LOAD.toNanos();
  }

  /// Whether the running call for stale readers has already taken longer than a reader's timeout.
  boolean hangs(Duration timeout) {
    return !key.mayFailOver() && stale.exceeds(timeout);
  }

  boolean isClosed() {
    return state instanceof Closed;
  }

  private long now() {
    return context.clock().nanos();
  }

  /// Extends the time for which the view is followed, without waking an idle loop.
  void keepFollowing() {
    if (canFollow()) {
      followedUntilNanos = now() + (reads > 1 ? IDLE : TRIAL).toNanos();
    }
  }

  /// As [#keepFollowing], but also wakes an idle loop.
  void follow() {
    keepFollowing();
    if (canFollow()) {
      endRest(Rest.IDLE);
      if (reads <= 1) {
        context.timers().after(TRIAL, this::endTrial);
      }
    }
  }

  private void endTrial() {
    if (!isFollowed()) {
      cancelPoll();
    }
  }

  /// Finds out in the background when servers answer again.
  void probe() {
    if (canFollow()) {
      follow();
    } else {
      var _ = stale.join();
    }
  }

  /// Counts the blocking queries, which keep the view followed.
  ///
  /// @param isPrompt whether `cache.entry_fetch_rate` must not delay them, as the watch of a lock
  void addWaiters(int count, boolean isPrompt) {
    synchronized (this) {
      waiters += count;
      promptWaiters += isPrompt ? count : 0;
      Invariant.check(
          0 <= promptWaiters && promptWaiters <= waiters,
          "a view counts %d waiters, %d of them prompt",
          waiters,
          promptWaiters);
    }
    unreadPolls = 0;
    follow();
    if (count > 0 && isPrompt) {
      endRest(Rest.RATE);
    }
  }

  private void endRest(Rest kind) {
    synchronized (this) {
      if (rest != kind) {
        return;
      }
      rest = Rest.NONE;
    }
    loop.wake();
  }

  synchronized boolean isFollowed() {
    return waiters > 0 || (now() - followedUntilNanos < 0 && unreadPolls < MAX_UNREAD_POLLS);
  }

  /// Completes when the view is as recent as a server, or the leader, was after this call.
  ///
  /// @return fails with a [NoViewException]
  CompletableFuture<Void> update(boolean byLeader) {
    return (byLeader ? linearizable : stale).join();
  }

  private CompletableFuture<Duration> round() {
    boolean isLive;
    synchronized (this) {
      isLive = state.isLive();
      rest = isFollowed() ? Rest.NONE : Rest.IDLE;
      if (rest == Rest.IDLE) {
        lose(); // an idle view has no waiters to signal
        return CompletableFuture.completedFuture(PeriodicTask.UNTIL_WOKEN);
      }
    }
    Duration maxWait = isLive ? context.random().around(WAIT) : Duration.ZERO;
    return call(new Call(false, true, maxWait)).handle((_, failure) -> pauseAfter(failure));
  }

  private synchronized Duration pauseAfter(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : AsyncErrors.cause(failure);
    if (cause instanceof NoViewException refusal && !refusal.isOutage()) {
      if (isOverloaded() && !isRefused()) {
        throw new ApiException(ErrorKind.OVERLOADED, "failed to update a view", cause);
      }
      return REFUSAL_PAUSE.plus(context.backoff(1));
    }
    if (cause != null && !(cause instanceof CancellationException)) {
      throw new ApiException(ErrorKind.NO_LEADER, "failed to update a view", cause);
    }
    if (cause == null && waiters == 0) {
      unreadPolls = Math.min(MAX_UNREAD_POLLS, unreadPolls + 1);
    }
    if (promptWaiters > 0) {
      return Duration.ZERO;
    }
    rest = Rest.RATE;
    // Any pause lasts until a tick, which limits the polls for a hot key without waiters.
    return Duration.ofNanos(Math.max(1, rate.takeNanos(now())));
  }

  private CompletableFuture<Void> call(Call call) {
    if (isClosed()) {
      return CompletableFuture.failedFuture(NoViewException.refused("the view was closed"));
    }
    long writes = context.cluster().router().writes();
    SubscriptionState<E> base = state;
    View<E> view = base.view();
    CompletableFuture<Reply<Object>> sent =
        context
            .cluster()
            .call(
                ViewEncoding.request(subject, view, context.limitBytes().getAsLong() / 4),
                options(call, view == null ? 0 : view.index()));
    if (call.isPoll && !keepPoll(sent, base)) {
      sent.cancel(false);
    }
    boolean isShort = view == null || view.rows().size() <= ViewEncoding.SHORT_ROWS;
    return sent.whenComplete((_, failure) -> ended(failure))
        .thenCompose(reply ->
            CompletableFuture.supplyAsync(
                () -> receive(call, base, writes, reply),
                isShort
                        || reply.bytes() > MemoryBudget.SMALL_BYTES
                        || ViewChanges.Result.UNCHANGED.equals(reply.value())
                    ? Runnable::run
                    : context.workers()))
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(failed(call, failure)))
        .thenCompose(done -> done ? CompletableFuture.completedFuture(null) : call(call));
  }

  /// Returns the options of a call. It does not wait for a leader: if it fails, the request is
  /// forwarded, and would wait a second time.
  private CallOptions options(Call call, long index) {
    Provenance least = known.atLeast(views.invalidation.state(key.datacenter()).restoreIndex());
    // Another server may have sent the result of a rollback that this one is still applying.
    QueryOptions query =
        call.linearizable
            ? QueryOptions.DEFAULT
            : QueryOptions.STALE.staleFrom(Math.min(index, least.stateIndex()));
    return new CallOptions(
        token,
        key.datacenter(),
        call.maxWait.isZero() ? query : query.blocking(index, call.maxWait),
        least,
        call.isPoll || call.linearizable,
        false);
  }

  /// Drops a completed poll, whose reply no budget counts. A success also ends an overload.
  private synchronized void ended(@Nullable Throwable failure) {
    poll = poll != null && poll.isDone() ? null : poll;
    overload = failure == null ? null : overload;
  }

  /// Stores the poll so that it can be cancelled. Returns false if the view has changed or was
  /// closed since the poll was built.
  private synchronized boolean keepPoll(Future<?> sent, SubscriptionState<E> base) {
    Invariant.check(poll == null || poll.isDone(), "a view has two polls");
    poll = sent;
    return !isClosed() && Objects.equals(state.view(), base.view());
  }

  /// Applies a reply, unless the view has changed since the call started. Returns false if the call
  /// must be repeated: it is a reader's, and the view has not reached the position of its reply.
  private boolean receive(Call call, SubscriptionState<E> base, long writes, Reply<?> reply) {
    context.count(CounterMetric.CACHE_FETCH_SUCCESS, 1);
    context.count(CounterMetric.VIEWS_RECEIVED, reply.bytes());
    wasRefused = false;
    Provenance earlier = known;
    Provenance sent = reply.provenance();
    ViewCopy<E> next =
        ViewCopy.of(
            ViewEncoding.view(subject, base.view(), reply),
            base.copy(),
            sent.hasTimelineOf(earlier) ? sent.atLeast(earlier.stateIndex()) : sent,
            now());
    if (next.rowBytes() > context.limitBytes().getAsLong() / 2) {
      forget();
      throw new ApiException(ErrorKind.TOO_LARGE, "the view is too large for this agent");
    }
    SubscriptionState<E> previous;
    SubscriptionState<E> current;
    synchronized (this) {
      if (views.invalidation.isObsolete(key, sent)) {
        throw NoViewException.outage("the server has an obsolete state");
      }
      previous = state;
      boolean applies = Objects.equals(previous.view(), base.view());
      ViewCopy<E> kept = applies ? next : previous.copy();
      if (isClosed()
          || kept == null
          || !(applies || kept.view().position().continues(next.view().position()))) {
        return call.isPoll;
      }
      current = advance(call, kept, writes);
      state = current;
    }
    publish(previous, current, call.isPoll);
    return true;
  }

  private SubscriptionState<E> advance(Call call, ViewCopy<E> next, long writes) {
    if (known.cluster() != 0 && !known.hasTimelineOf(next.provenance())) {
      context.count(CounterMetric.VIEWS_RESETS, 1);
      LOG.debug("view was reset, because the servers have a restored or another state");
    }
    known = next.provenance();
    ViewCopy<E> old = state.copy();
    if (old != null && next.contradicts(old)) {
      rewinds.incrementAndGet();
      views.forgetSelections();
    }
    boolean isLive =
        state.isLive() || call.isPoll || (!known.contact().isLeaderless() && isFollowed());
    boolean isSame = isLive == state.isLive() && next.view().equals(state.view());
    long included = Math.max(state.writes(), call.maxWait.isZero() ? writes : -1);
    return holding(next, isLive, included, isSame ? state.replaced() : new ChangeSignal());
  }

  /// Returns the next state with a copy. An outdated copy stays unconfirmed.
  @SuppressWarnings("ReferenceEquality") // each reply has its own provenance
  private SubscriptionState<E> holding(
      ViewCopy<E> copy, boolean isLive, long writes, ChangeSignal signal) {
    if (state instanceof Unconfirmed<E> old && old.copy().provenance() == copy.provenance()) {
      return new Unconfirmed<>(copy, isLive, writes, signal);
    }
    return isLive ? new Live<>(copy, writes, signal) : new Idle<>(copy, writes, signal);
  }

  /// Notifies the readers, and lets the loop continue from the new view.
  private void publish(
      SubscriptionState<E> previous, SubscriptionState<E> current, boolean byPoll) {
    boolean hasChanged = !Objects.equals(current.view(), previous.view());
    if (hasChanged) {
      views.tokens.received(this);
      views.changed(this);
    }
    if (!current.replaced().equals(previous.replaced())) {
      previous.replaced().signal();
    }
    if (!byPoll && hasChanged) {
      cancelPoll();
    }
    if (!byPoll && current.isLive() && !previous.isLive()) {
      loop.wake();
    }
  }

  private void cancelPoll() {
    Future<?> open = poll;
    if (open != null) {
      open.cancel(false);
    }
  }

  /// Marks a live view as no longer live, so that it starts to age. Returns the signal that the
  /// caller must fire after releasing the lock.
  private synchronized ChangeSignal lose() {
    return state.isLive() ? interrupt(true) : new ChangeSignal();
  }

  /// As [#lose], but also if the view is not live. The signal then wakes the blocking queries that
  /// kept waiting through an outage.
  private synchronized ChangeSignal interrupt(boolean keepsCopy) {
    ChangeSignal previous = state.replaced();
    ViewCopy<E> copy = aged(state);
    if (keepsCopy && copy != null) {
      state = holding(copy, false, state.writes(), new ChangeSignal());
    } else {
      state = isClosed() ? new Closed<>(new ChangeSignal()) : new Empty<>(new ChangeSignal());
    }
    return previous;
  }

  private Throwable failed(Call call, Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    if (cause instanceof CancellationException) {
      return cause;
    }
    context.count(CounterMetric.CACHE_FETCH_ERROR, 1);
    String reason = String.valueOf(cause.getMessage());
    if (PermissionDeniedException.isDenial(cause)) {
      boolean hadCopy = state.copy() != null;
      close();
      if (hadCopy) {
        views.invalidated();
      }
      return NoViewException.refused(reason);
    }
    boolean isOutage =
        cause instanceof NoViewException missing ? missing.isOutage() : RpcErrors.isOutage(cause);
    boolean isTemporary = isOutage || (RetryAfter.isLoad(cause) && recordOverload());
    if (!isTemporary) {
      refuse(call, cause);
    }
    if (call.isPoll) {
      (isTemporary ? lose() : interrupt(true)).signal();
    }
    return isOutage ? NoViewException.outage(reason) : NoViewException.refused(reason);
  }

  /// Returns false if load has refused all calls for too long. Until then the view is kept, because
  /// forwarding would turn one poll into a request for each reader.
  private synchronized boolean recordOverload() {
    Overload before = overload;
    long firstNanos =
        before == null || now() - before.lastNanos > MAX_OVERLOAD.toNanos()
            ? now()
            : before.firstNanos;
    overload = new Overload(firstNanos, now());
    return now() - firstNanos < MAX_OVERLOAD.toNanos();
  }

  /// Records that a server refused the view, so that requests are forwarded for a while. The first
  /// refusal of a reader's call starts no such pause, because the forwarded request may remove the
  /// cause, for example by creating the certificate authority.
  private void refuse(Call call, Throwable cause) {
    if (!(cause instanceof ApiException
        || cause instanceof RpcException
        || cause instanceof NoViewException)) {
      AsyncErrors.report(cause);
    }
    if (call.isPoll || wasRefused) {
      refusedUntilNanos = now() + REFUSAL_PAUSE.toNanos();
    }
    wasRefused = true;
    LOG.atDebug()
        .addKeyValue("error", cause.getMessage())
        .log("view was refused, requests are forwarded");
  }

  /// Ends the use of the copy if the test finds it outdated. A followed one is confirmed instead,
  /// so that its blocking queries keep waiting; until then it answers no other reader.
  ///
  /// @param isRevoked whether the token no longer exists, which ends the view
  /// @return whether it was outdated
  boolean invalidate(Invalidation.Test test, boolean isRevoked) {
    SubscriptionState<E> now;
    synchronized (this) {
      now = state;
      ViewCopy<E> copy = now.copy();
      if (copy == null || !test.isOutdated(key, copy.provenance())) {
        return false;
      }
      state = new Unconfirmed<>(copy, now.isLive(), -1, now.replaced());
    }
    if (isRevoked) {
      close();
    } else if (now.isLive()) {
      var _ = stale.join();
    } else {
      forget();
    }
    return true;
  }

  /// Lets the next view be older, because the servers have returned to an earlier state.
  void forgetState() {
    known = Provenance.NONE;
  }

  /// Counts the views that were replaced by one without a greater index. Its readers would not
  /// notice that from the index.
  long rewinds() {
    return rewinds.get();
  }

  /// Drops the copy. Its readers start again.
  private void forget() {
    ChangeSignal replaced = interrupt(false);
    views.changed(this);
    replaced.signal();
  }

  /// Stops the loop and drops the copy permanently.
  void close() {
    synchronized (this) {
      state = new Closed<>(state.replaced());
    }
    loop.close();
    cancelPoll();
    forget();
  }
}

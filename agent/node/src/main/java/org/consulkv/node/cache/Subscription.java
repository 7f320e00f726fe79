package org.consulkv.node.cache;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.consulkv.base.time.Durations;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.limits.rate.TokenBucket;
import org.consulkv.node.metrics.CounterMetric;
import org.consulkv.node.router.CallOptions;
import org.consulkv.node.router.Reply;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.HeapSize;
import org.consulkv.state.radix.ChangeSignal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one view. While it is _followed_, a loop of blocking calls waits for changes. Readers that
/// need more than that make calls of their own, which they share.
///
/// Each call states the position of the view, and its answer is applied only if the view is still
/// there. So the view never goes back, whichever servers answer in whichever order, unless they
/// have another timeline.
///
/// A view is followed only while that saves calls. That is the case while a blocking query waits on
/// it, and for a time after a read: a short one after the first, because most reads that are not
/// repeated soon never are. Following also ends once many changes have arrived without a read,
/// because the next reader then gets all further ones with a single call.
///
/// Threading: thread-safe; guarded by its own lock. Futures and signals complete without it.
final class Subscription<E> {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration WAIT = Duration.ofMinutes(4);

  // For how long a view is followed after its first read, and after any other. It stays in memory.
  private static final Duration TRIAL = Duration.ofSeconds(10);
  private static final Duration IDLE = Duration.ofMinutes(20);

  private static final int MAX_UNREAD_POLLS = 32;
  private static final Duration REFUSAL_PAUSE = Duration.ofSeconds(30);
  private static final int BASE_BYTES = 1024;

  private final Views.Key key;
  private final Subject<E> subject;
  private final long subjectBytes;
  private final Views views;
  private final ViewContext context;
  private final PeriodicTask loop;
  private final TokenBucket rate;
  private final SharedCall stale;
  private final SharedCall linearizable;

  private volatile State<E> state = new State<>(null, false, -1, new ChangeSignal());

  /// That of the latest reply. It outlasts an invalidation, so that the next view is not older.
  private volatile Provenance known = Provenance.NONE;

  /// That of a followed copy which an [Invalidation] concerns, and which is being confirmed.
  private volatile @Nullable Provenance unconfirmed;

  private volatile String token = "";
  private volatile @Nullable BoundedCache<Subscription<?>, Subscription<?>> share;
  private volatile boolean isForDns;

  /// Counts to 2.
  private volatile int reads;

  private volatile long readNanos;
  private volatile int unreadPolls;
  private volatile boolean wasRefused;
  private volatile long refusedUntilNanos;
  private volatile long followedUntilNanos;
  private volatile Rest rest = Rest.IDLE;
  private volatile boolean closed;
  private int waiters;

  /// Those of the waiters that have not asked for a cached answer.
  private int promptWaiters;

  private @Nullable Future<?> poll;

  /// @param copy null before the first answer, after an invalidation, and after the end
  /// @param isLive whether the loop runs, and has a server that has a leader
  /// @param writes the number of this agent's writes that the view includes
  /// @param replaced fires when the view or `isLive` changes
  record State<E>(@Nullable ViewCopy<E> copy, boolean isLive, long writes, ChangeSignal replaced) {
    @Nullable View<E> view() {
      return copy == null ? null : copy.view();
    }

    boolean isEmpty() {
      return copy == null || copy.view().isEmpty();
    }
  }

  /// The pauses of the loop that a reader may end. It must not end a backoff.
  private enum Rest {
    NONE,
    IDLE,
    RATE
  }

  /// @param isPoll whether the loop makes it
  private record Call(boolean linearizable, boolean isPoll, Duration maxWait) {}

  @SuppressWarnings("unchecked") // the caller has the subject with its type
  Subscription(Views.Key key, Views views) {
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
    loop = new PeriodicTask("view_subscription", context.timers(), this::backoff, _ -> round());
    loop.startAfter(PeriodicTask.UNTIL_WOKEN);
  }

  private SharedCall sharedCall(boolean byLeader) {
    return new SharedCall(
        () -> call(new Call(byLeader, false, Duration.ZERO)), context.workers(), context.clock());
  }

  /// Spreads the return to the servers over a time that grows with the number of agents.
  private Duration backoff(int failures) {
    Duration max = Duration.ofMillis(Math.clamp(10L * context.agents().getAsInt(), 2_000, 30_000));
    return Backoff.doubling(Durations.divide(max, 8), max)
        .jittered(context.random())
        .pause(failures);
  }

  Views.Key key() {
    return key;
  }

  State<E> state() {
    return state;
  }

  /// Whether servers can report changes. Otherwise the view is fetched on demand.
  boolean canFollow() {
    return !(subject instanceof Action<?>);
  }

  /// The copy with its present age; null if there is none that may be used without a server.
  @SuppressWarnings("ReferenceEquality") // each reply has its own provenance
  @Nullable ViewCopy<E> lastKnown() {
    State<E> now = state;
    return now.copy == null || now.copy.provenance() == unconfirmed ? null : aged(now);
  }

  private @Nullable ViewCopy<E> aged(State<E> of) {
    return of.copy != null && of.isLive
        ? of.copy.currentAt(now() - CachePolicy.DETECTION.toNanos())
        : of.copy;
  }

  /// Takes the view from before a restart. Call it before any other method.
  ///
  /// @param savedNanos when it was saved
  @SuppressWarnings("unchecked") // it is the view of this subject
  void restore(Reply<View<?>> saved, long savedNanos) {
    reads = 1;
    known = saved.provenance();
    var copy = ViewCopy.of((View<E>) saved.value(), null, known, savedNanos);
    state = new State<>(copy, false, -1, new ChangeSignal());
  }

  /// Sets the secret, which a view from the disk lacks.
  void use(String secret) {
    if (token.isEmpty()) {
      token = secret;
    }
  }

  /// Records a request. A blocking query counts once, however often it looks at the view.
  void countRead(Demand demand) {
    readNanos = now();
    unreadPolls = 0;
    if (reads < 2) {
      reads = reads == 0 ? 1 : 2;
    }
    if (demand.isDns() && !isForDns) {
      isForDns = true;
      views.count(this);
    }
    var counted = share;
    if (counted != null) {
      var _ = counted.get(this);
    }
  }

  Duration unread() {
    return Duration.ofNanos(now() - readNanos);
  }

  boolean isForDns() {
    return isForDns;
  }

  /// Sets the share of the memory that learns of reads. A new size counts as one.
  void countIn(BoundedCache<Subscription<?>, Subscription<?>> memory) {
    share = memory;
    var _ = memory.get(this);
  }

  long bytes() {
    ViewCopy<E> copy = state.copy;
    return BASE_BYTES
        + subjectBytes
        + 2L * token.length()
        + (copy == null ? 0 : copy.rowBytes() + copy.view().overheadBytes());
  }

  /// Whether a server has refused the view recently.
  boolean isRefused() {
    return now() - refusedUntilNanos < 0;
  }

  /// Whether a call for stale readers has been waiting for longer than they would.
  boolean hangs(Duration timeout) {
    return stale.exceeds(timeout);
  }

  boolean isClosed() {
    return closed;
  }

  private long now() {
    return context.clock().nanos();
  }

  /// Follows the view from the next answer on.
  void keepFollowing() {
    if (canFollow()) {
      followedUntilNanos = now() + (reads > 1 ? IDLE : TRIAL).toNanos();
    }
  }

  /// As [#keepFollowing], for a reader that makes no call.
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

  private synchronized boolean isFollowed() {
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
      isLive = state.isLive;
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
      return REFUSAL_PAUSE;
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
    return Duration.ofNanos(rate.takeNanos(now()));
  }

  private CompletableFuture<Void> call(Call call) {
    if (closed) {
      return CompletableFuture.failedFuture(NoViewException.refused("the view was closed"));
    }
    long writes = context.cluster().router().writes();
    ViewCopy<E> base = state.copy;
    View<E> view = base == null ? null : base.view();
    CompletableFuture<Reply<Object>> sent =
        context
            .cluster()
            .call(
                ViewEncoding.request(subject, view, context.limitBytes().getAsLong() / 4),
                options(call, view == null ? 0 : view.index()));
    if (call.isPoll && !keepPoll(sent, base)) {
      sent.cancel(false);
    }
    return sent.whenComplete((_, _) -> dropEndedPoll())
        .thenApply(reply -> receive(call, base, writes, reply))
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(failed(call, failure)))
        .thenCompose(done -> done ? CompletableFuture.completedFuture(null) : call(call));
  }

  /// The call does not wait for a leader, because a forwarded request would wait again.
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

  /// A poll that has ended refers to its answer, which nothing counts.
  private synchronized void dropEndedPoll() {
    if (poll != null && poll.isDone()) {
      poll = null;
    }
  }

  /// Returns false if the poll is obsolete already.
  private synchronized boolean keepPoll(Future<?> sent, @Nullable ViewCopy<E> base) {
    poll = sent;
    return !closed && isAt(base);
  }

  private boolean isAt(@Nullable ViewCopy<E> base) {
    return Objects.equals(state.view(), base == null ? null : base.view());
  }

  /// Returns false if another answer has overtaken this one without reaching its position.
  private boolean receive(Call call, @Nullable ViewCopy<E> base, long writes, Reply<?> reply) {
    context.count(CounterMetric.CACHE_FETCH_SUCCESS, 1);
    context.count(CounterMetric.VIEWS_RECEIVED, reply.bytes());
    wasRefused = false;
    Provenance earlier = known;
    Provenance sent = reply.provenance();
    ViewCopy<E> next =
        ViewCopy.of(
            ViewEncoding.view(subject, base == null ? null : base.view(), reply),
            base,
            sent.hasTimelineOf(earlier) ? sent.atLeast(earlier.stateIndex()) : sent,
            now());
    if (next.rowBytes() > context.limitBytes().getAsLong() / 2) {
      forget();
      throw new ApiException(ErrorKind.TOO_LARGE, "the view is too large for this agent");
    }
    State<E> previous;
    State<E> current;
    synchronized (this) {
      if (views.invalidation.isObsolete(key, sent)) {
        throw NoViewException.outage("the server has an obsolete state");
      }
      previous = state;
      View<E> view = previous.view();
      boolean applies = isAt(base);
      if (closed
          || !(applies || (view != null && view.position().continues(next.view().position())))) {
        return call.isPoll;
      }
      current = advance(call, applies ? next : Objects.requireNonNull(previous.copy), writes);
      state = current;
    }
    publish(previous, current, call.isPoll);
    return true;
  }

  private State<E> advance(Call call, ViewCopy<E> next, long writes) {
    if (known.cluster() != 0 && !known.hasTimelineOf(next.provenance())) {
      context.count(CounterMetric.VIEWS_RESETS, 1);
      LOG.debug("view was reset, because the servers have a restored or another state");
    }
    known = next.provenance();
    boolean isLive =
        state.isLive || call.isPoll || (!known.contact().isLeaderless() && isFollowed());
    boolean isSame = isLive == state.isLive && next.view().equals(state.view());
    return new State<>(
        next,
        isLive,
        Math.max(state.writes, call.maxWait.isZero() ? writes : -1),
        isSame ? state.replaced : new ChangeSignal());
  }

  /// Notifies the readers, and lets the loop continue from the new view.
  private void publish(State<E> previous, State<E> current, boolean byPoll) {
    boolean hasChanged = !Objects.equals(current.view(), previous.view());
    if (hasChanged) {
      views.changed(this);
    }
    if (!current.replaced.equals(previous.replaced)) {
      previous.replaced.signal();
    }
    if (byPoll) {
      return;
    }
    if (hasChanged) {
      cancelPoll();
    }
    if (current.isLive && !previous.isLive) {
      loop.wake();
    }
  }

  private void cancelPoll() {
    Future<?> open;
    synchronized (this) {
      open = poll;
    }
    if (open != null) {
      open.cancel(false);
    }
  }

  /// Starts to count the age of the view. Returns the signal to fire.
  private synchronized ChangeSignal lose() {
    return state.isLive ? interrupt() : new ChangeSignal();
  }

  /// As [#lose], but the signal also reaches the readers that have outlasted an earlier loss.
  private synchronized ChangeSignal interrupt() {
    State<E> previous = state;
    state = new State<>(aged(previous), false, previous.writes, new ChangeSignal());
    return previous.replaced;
  }

  private Throwable failed(Call call, Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    if (cause instanceof CancellationException) {
      return cause;
    }
    context.count(CounterMetric.CACHE_FETCH_ERROR, 1);
    String reason = String.valueOf(cause.getMessage());
    if (PermissionDeniedException.isDenial(cause)) {
      boolean hadCopy = state.copy != null;
      close();
      if (hadCopy) {
        views.invalidated();
      }
      return NoViewException.refused(reason);
    }
    boolean isOutage =
        cause instanceof NoViewException missing ? missing.isOutage() : RpcErrors.isOutage(cause);
    if (!isOutage) {
      refuse(call, cause);
    }
    if (call.isPoll) {
      (isOutage ? lose() : interrupt()).signal();
    }
    return isOutage ? NoViewException.outage(reason) : NoViewException.refused(reason);
  }

  /// The forwarded request may remove the cause of a first refusal, as by creating the certificate
  /// authority.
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
    State<E> now;
    synchronized (this) {
      now = state;
      if (now.copy == null || !test.isOutdated(key, now.copy.provenance())) {
        return false;
      }
      unconfirmed = now.copy.provenance();
      state = new State<>(now.copy, now.isLive, -1, now.replaced);
    }
    if (isRevoked) {
      close();
    } else if (now.isLive) {
      var _ = stale.join();
    } else {
      forget();
    }
    return true;
  }

  /// Drops the copy. Its readers start again.
  private void forget() {
    State<E> previous;
    synchronized (this) {
      previous = state;
      state = new State<>(null, false, -1, new ChangeSignal());
    }
    views.changed(this);
    previous.replaced.signal();
  }

  /// Forgets the view for good.
  void close() {
    closed = true;
    loop.close();
    cancelPoll();
    forget();
  }
}

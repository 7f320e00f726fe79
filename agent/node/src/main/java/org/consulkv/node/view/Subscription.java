package org.consulkv.node.view;

import static org.consulkv.node.view.ViewCalls.CHANGES;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.time.Durations;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.rate.TokenBucket;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.node.view.ViewCalls.ViewQuery;
import org.consulkv.node.view.ViewCalls.ViewUpdate;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.radix.ChangeSignal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the view of one subject and token. While it is _followed_, a loop of blocking calls waits
/// for changes. Readers that need more than that make calls of their own, which they share.
///
/// Each call states the position of the view, and its answer is applied only if the view is still
/// there. So the view never goes back, whichever servers answer in whichever order, unless they
/// have another timeline.
///
/// Threading: thread-safe; guarded by its own lock. Futures and signals complete without it.
final class Subscription<E> {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration WAIT = Duration.ofMinutes(4);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

  /// The subscription ends after this long without a read. The view stays in memory.
  private static final Duration IDLE = Duration.ofMinutes(20);

  /// The index of an empty view grows with unrelated writes, which must not keep the loop busy.
  private static final Duration EMPTY_PAUSE = Duration.ofSeconds(1);

  private static final Duration REFUSAL_PAUSE = Duration.ofSeconds(30);

  /// How long the loss of a server or its leader may remain unnoticed: see
  /// [ViewRpcHandler#MAX_LEADERLESS], and the heartbeats of connections.
  static final Duration DETECTION = Duration.ofSeconds(5);

  private static final int BASE_BYTES = 1024;

  private final Subject<E> subject;
  private final ViewContext context;
  private final Consumer<Subscription<E>> onResize;
  private final LongConsumer onUnknownToken;
  private final PeriodicTask loop;
  private final TokenBucket rate;
  private final SharedCall stale;
  private final SharedCall linearizable;

  private volatile State<E> state = new State<>(null, false, -1, new ChangeSignal());
  private volatile String token = "";
  private volatile long refusedUntilNanos;
  private volatile long followedUntilNanos;
  private volatile Rest rest = Rest.IDLE;
  private volatile boolean closed;
  private int waiters;

  /// Those of the waiters that have not asked for a cached answer.
  private int promptWaiters;

  private @Nullable Future<?> poll;

  /// @param copy null before the first answer, and after the end
  /// @param isLive whether the loop runs, and has a server that has a leader
  /// @param writes the number of this agent's writes that the view includes
  /// @param replaced fires when the view or `isLive` changes
  record State<E>(@Nullable ViewCopy<E> copy, boolean isLive, long writes, ChangeSignal replaced) {
    @Nullable View<E> view() {
      return copy == null ? null : copy.view();
    }
  }

  /// The pauses of the loop that a reader may end. It must not end a backoff.
  private enum Rest {
    NONE,
    IDLE,
    EMPTY,
    RATE
  }

  /// @param isPoll whether the loop makes it
  private record Call(boolean linearizable, boolean isPoll, Duration maxWait) {
    /// A confirmation does not wait for a leader, because the forwarded request would wait again.
    boolean needsLeader() {
      return isPoll || linearizable;
    }
  }

  /// @param onResize is called when the view has changed or ended
  /// @param onUnknownToken gets the index of a server's state that lacks the token
  Subscription(
      Subject<E> subject,
      ViewContext context,
      Consumer<Subscription<E>> onResize,
      LongConsumer onUnknownToken) {
    this.onUnknownToken = onUnknownToken;
    this.subject = subject;
    this.context = context;
    this.onResize = onResize;
    refusedUntilNanos = context.clock().nanos();
    followedUntilNanos = refusedUntilNanos;
    rate = context.limits().rate(refusedUntilNanos);
    stale = new SharedCall(() -> call(new Call(false, false, Duration.ZERO)), context.workers());
    linearizable =
        new SharedCall(() -> call(new Call(true, false, Duration.ZERO)), context.workers());
    loop = new PeriodicTask("view_subscription", context.timers(), this::backoff, _ -> round());
    loop.startAfter(PeriodicTask.UNTIL_WOKEN);
  }

  /// Spreads the return to the servers over a time that grows with the number of agents.
  private Duration backoff(int failures) {
    Duration max = Duration.ofMillis(Math.clamp(10L * context.servers().agents(), 2_000, 30_000));
    return Backoff.doubling(Durations.divide(max, 8), max)
        .jittered(context.random())
        .pause(failures);
  }

  Subject<E> subject() {
    return subject;
  }

  State<E> state() {
    return state;
  }

  /// The copy with its present age.
  @Nullable ViewCopy<E> copy() {
    State<E> now = state;
    return now.copy != null && now.isLive ? aged(now.copy) : now.copy;
  }

  private ViewCopy<E> aged(ViewCopy<E> live) {
    return live.currentAt(now() - DETECTION.toNanos());
  }

  /// Takes the view from before a restart. Call it before any other method.
  void restore(ViewCopy<E> copy) {
    state = new State<>(copy, false, -1, new ChangeSignal());
  }

  /// Sets the secret, which a view from the disk lacks.
  void use(String secret) {
    if (token.isEmpty()) {
      token = secret;
    }
  }

  long bytes() {
    ViewCopy<E> copy = state.copy;
    return BASE_BYTES
        + 2L * (token.length() + subject.resource().length())
        + (copy == null ? 0 : copy.rowBytes() + copy.view().overheadBytes());
  }

  /// Whether a server has refused the view recently.
  boolean isRefused() {
    return now() - refusedUntilNanos < 0;
  }

  boolean isClosed() {
    return closed;
  }

  private long now() {
    return context.clock().nanos();
  }

  /// Follows the view from the next answer on, until it has been unread for [#IDLE].
  void keepFollowing() {
    followedUntilNanos = now() + IDLE.toNanos();
  }

  /// As [#keepFollowing], for a reader that makes no call.
  void follow() {
    keepFollowing();
    endRest(Rest.IDLE);
  }

  /// Counts the blocking queries, which keep the view followed.
  ///
  /// @param isPrompt whether `cache.entry_fetch_rate` must not delay them, as the watch of a lock
  void addWaiters(int count, boolean isPrompt) {
    synchronized (this) {
      waiters += count;
      promptWaiters += isPrompt ? count : 0;
    }
    follow();
    if (count > 0) {
      endRest(Rest.EMPTY);
      if (isPrompt) {
        endRest(Rest.RATE);
      }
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

  private boolean isFollowed() {
    return waiters > 0 || now() - followedUntilNanos < 0;
  }

  /// Completes when the view is as recent as a server, or the leader, was after this call.
  ///
  /// @return fails with a [NoViewException]
  CompletableFuture<Void> update(boolean byLeader) {
    return (byLeader ? linearizable : stale).join();
  }

  private CompletableFuture<Duration> round() {
    State<E> before;
    synchronized (this) {
      before = state;
      rest = isFollowed() ? Rest.NONE : Rest.IDLE;
      if (rest == Rest.IDLE) {
        lose(); // an idle view has no waiters to signal
        return CompletableFuture.completedFuture(PeriodicTask.UNTIL_WOKEN);
      }
    }
    Duration maxWait = before.isLive ? context.random().around(WAIT) : Duration.ZERO;
    return call(new Call(false, true, maxWait)).handle((_, failure) -> pauseAfter(before, failure));
  }

  private synchronized Duration pauseAfter(State<E> before, @Nullable Throwable failure) {
    Throwable cause = failure == null ? null : AsyncErrors.cause(failure);
    if (cause instanceof NoViewException refusal && !refusal.isOutage()) {
      return REFUSAL_PAUSE;
    }
    if (cause != null && !(cause instanceof CancellationException)) {
      throw new ApiException(
          ErrorKind.NO_LEADER, "failed to update the view of " + subject.resource(), cause);
    }
    if (waiters == 0 && before.isLive && isEmpty(before) && isEmpty(state)) {
      rest = Rest.EMPTY;
      return EMPTY_PAUSE;
    }
    if (promptWaiters > 0) {
      return Duration.ZERO;
    }
    rest = Rest.RATE;
    return Duration.ofNanos(rate.takeNanos(now()));
  }

  static boolean isEmpty(State<?> state) {
    View<?> view = state.view();
    return view == null || view.rows().isEmpty();
  }

  private CompletableFuture<Void> call(Call call) {
    if (closed) {
      return CompletableFuture.failedFuture(NoViewException.refused("the view was closed"));
    }
    long writes = context.servers().writes();
    ViewCopy<E> base = state.copy;
    var query =
        new ViewQuery(
            ViewEncoding.name(subject),
            token,
            base == null ? Position.NONE : base.view().position(),
            base == null ? 0 : base.stateIndex(),
            call.linearizable,
            call.needsLeader(),
            call.maxWait.toMillis(),
            context.limits().bytes().getAsLong() / 4);
    CompletableFuture<Bytes> sent =
        context
            .servers()
            .call(CHANGES.name(), CHANGES.encodeRequest(query), call.maxWait.plus(CALL_TIMEOUT));
    if (call.isPoll && !keepPoll(sent, base)) {
      sent.cancel(false);
    }
    return sent.whenComplete((_, _) -> dropEndedPoll())
        .thenCompose(answer -> counted(answer, () -> receive(call, base, writes, answer)))
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(failed(call, failure)))
        .thenCompose(done -> done ? CompletableFuture.completedFuture(null) : call(call));
  }

  /// Decodes an answer on a worker. It counts as input until then, because the answers about many
  /// views can arrive faster than they are decoded.
  private CompletableFuture<Boolean> counted(Bytes answer, Supplier<Boolean> decode) {
    MemoryBudget.Transfer memory = MemoryBudget.INPUT.begin(() -> {});
    if (answer.length() > MemoryBudget.SMALL_BYTES && !memory.reserve(answer.length())) {
      throw new RpcException(RpcException.Reason.REFUSED, "too many long views are arriving");
    }
    return CompletableFuture.supplyAsync(decode, context.workers())
        .whenComplete((_, _) -> memory.end());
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
  private boolean receive(Call call, @Nullable ViewCopy<E> base, long writes, Bytes answer) {
    context.counters().fetched().add(1);
    context.receivedBytes().add(answer.length());
    ViewUpdate update = CHANGES.decodeResponse(answer);
    if (update.denied()) {
      close();
      if (update.unknownAtIndex() > 0) {
        onUnknownToken.accept(update.unknownAtIndex());
      }
      throw NoViewException.refused("the token may not read the view");
    }
    ViewCopy<E> next = ViewCopy.of(subject, base, update, now());
    if (next.rowBytes() > context.limits().bytes().getAsLong() / 2) {
      forget();
      throw new RpcException(RpcException.Reason.REFUSED, "the view is too large for this agent");
    }
    State<E> previous;
    State<E> current;
    synchronized (this) {
      previous = state;
      View<E> view = previous.view();
      boolean applies = isAt(base);
      if (closed
          || !(applies || (view != null && view.position().continues(next.view().position())))) {
        return call.isPoll;
      }
      current = advance(call, applies ? next : previous.copy, writes);
      state = current;
    }
    publish(previous, current, call.isPoll);
    return true;
  }

  private State<E> advance(Call call, @Nullable ViewCopy<E> copy, long writes) {
    ViewCopy<E> next = Objects.requireNonNull(copy);
    ViewCopy<E> last = state.copy;
    if (last != null && !last.hasTimelineOf(next.view())) {
      context.resets().add(1);
      LOG.atDebug()
          .addKeyValue("subject", subject.resource())
          .log("view was reset, because the servers have a restored or another state");
    } else if (last != null && last.stateIndex() > next.stateIndex()) {
      next = next.from(last.stateIndex());
    }
    boolean hasLeader = next.contact().last().compareTo(ViewRpcHandler.MAX_LEADERLESS) <= 0;
    boolean isLive = state.isLive || call.isPoll || (hasLeader && isFollowed());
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
      onResize.accept(this);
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
    State<E> previous = state;
    if (!previous.isLive || previous.copy == null) {
      return new ChangeSignal();
    }
    state = new State<>(aged(previous.copy), false, previous.writes, new ChangeSignal());
    return previous.replaced;
  }

  /// As [#lose], but the signal also reaches the readers that have outlasted an earlier loss.
  private synchronized ChangeSignal interrupt() {
    State<E> previous = state;
    state = new State<>(copy(), false, previous.writes, new ChangeSignal());
    return previous.replaced;
  }

  private Throwable failed(Call call, Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    if (cause instanceof NoViewException || cause instanceof CancellationException) {
      return cause;
    }
    context.counters().failed().add(1);
    if (!(cause instanceof ApiException || cause instanceof RpcException)) {
      AsyncErrors.report(cause);
    }
    String reason = String.valueOf(cause.getMessage());
    boolean isOutage = RpcErrors.isOutage(cause);
    if (!isOutage) {
      refusedUntilNanos = now() + REFUSAL_PAUSE.toNanos();
      LOG.atDebug()
          .addKeyValue("subject", subject.resource())
          .addKeyValue("error", reason)
          .log("view was refused, requests are forwarded");
    }
    if (call.isPoll) {
      (isOutage ? lose() : interrupt()).signal();
    }
    return isOutage ? NoViewException.outage(reason) : NoViewException.refused(reason);
  }

  /// Drops the view, but remembers that it was refused.
  private void forget() {
    State<E> previous;
    synchronized (this) {
      previous = state;
      state = new State<>(null, false, -1, new ChangeSignal());
    }
    onResize.accept(this);
    previous.replaced.signal();
  }

  /// Forgets the view for good. Its readers start again.
  void close() {
    closed = true;
    loop.close();
    cancelPoll();
    forget();
  }
}

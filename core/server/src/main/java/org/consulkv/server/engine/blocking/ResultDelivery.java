package org.consulkv.server.engine.blocking;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.ToLongFunction;
import org.consulkv.ports.RequestTrace;
import org.consulkv.server.engine.blocking.QueryEvaluator.Evaluation;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delivers a result to the waiters of one executor, in slices, so that thousands of responses do
/// not delay the event loop's other connections.
///
/// A large response is delivered at the pace of the [LargeResultShare]. Each executor spreads its
/// responses over the whole turn. Waiters that have not been reached can still expire.
///
/// Threading: confined to that executor.
final class ResultDelivery<R> implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ResultDelivery.class);
  private static final int SLICE = 256;

  /// The estimated cost at which a slice of large responses ends.
  private static final long PACED_SLICE_NANOS = 1_000_000;

  private final BlockingQueries engine;
  private final Executor executor;
  private final @Nullable Indexed<R> result;
  private final @Nullable RuntimeException failure;
  private final long wokenNanos;
  private @Nullable WaitingCall<R> next;

  /// Null unless the responses are large.
  private @Nullable Pace<R> pace;

  /// @param part of the share that this executor gets
  private record Pace<R>(ToLongFunction<WaitingCall<R>> sendNanos, double part) {}

  private ResultDelivery(
      BlockingQueries engine,
      WaiterList<R> chain,
      @Nullable Indexed<R> result,
      @Nullable RuntimeException failure,
      long wokenNanos) {
    this.wokenNanos = wokenNanos;
    this.engine = engine;
    this.executor = chain.executor;
    this.next = chain.head;
    this.result = result;
    this.failure = failure;
  }

  /// @param wokenNanos when the change was noticed, by the clock of traces
  static <R> ResultDelivery<R> of(
      BlockingQueries engine, WaiterList<R> chain, Indexed<R> result, long wokenNanos) {
    return new ResultDelivery<>(engine, chain, result, null, wokenNanos);
  }

  static <R> ResultDelivery<R> of(
      BlockingQueries engine, WaiterList<R> chain, RuntimeException failure) {
    return new ResultDelivery<>(engine, chain, null, failure, RequestTrace.nowNanos());
  }

  /// Continues on the waiters' executor. If that was shut down, its connections are closed and the
  /// result is not needed any more.
  void start() {
    try {
      executor.execute(this);
    } catch (RejectedExecutionException ended) {
      drop();
    }
  }

  /// Delivers the large responses of one turn. It charges their estimated cost at once, which keeps
  /// the next turn waiting until they are sent.
  static <R> void startPaced(
      BlockingQueries engine, @Nullable WaiterList<R> chains, Evaluation<R> evaluation) {
    ToLongFunction<WaitingCall<R>> cost = member -> evaluation.sendNanos(member.waiter());
    long totalNanos = 0;
    for (WaiterList<R> chain = chains; chain != null; chain = chain.next) {
      totalNanos += chain.sum(cost);
    }
    engine.share().charge(totalNanos);
    for (WaiterList<R> chain = chains; chain != null; chain = chain.next) {
      if (chain.head != null) {
        ResultDelivery<R> delivery = of(engine, chain, evaluation.result(), 0);
        delivery.pace = new Pace<>(cost, (double) chain.sum(cost) / totalNanos);
        delivery.start();
      }
    }
  }

  @Override
  public void run() {
    if (pace != null) {
      runPaced(pace);
      return;
    }
    answerSlice(SLICE, wokenNanos);
    if (next != null) {
      start();
    }
  }

  private void runPaced(Pace<R> pace) {
    int count = 0;
    long estimatedNanos = 0;
    for (WaitingCall<R> member = next;
        member != null && estimatedNanos < PACED_SLICE_NANOS;
        member = member.next) {
      estimatedNanos += pace.sendNanos().applyAsLong(member);
      count++;
    }
    LargeResultShare share = engine.share();
    long startNanos = share.nowNanos();
    answerSlice(count, RequestTrace.nowNanos()); // waiting for the share is no slow request
    long measuredNanos = share.measuredSince(startNanos);
    share.charge(measuredNanos - estimatedNanos);
    if (next != null) {
      long costNanos = Math.max(estimatedNanos, measuredNanos);
      // The share of many processors could fill one event loop, which keeps half for other work.
      long periodNanos = Math.max((long) (share.stretch(costNanos) / pace.part()), 2 * costNanos);
      engine.after(periodNanos - measuredNanos, this::start);
    }
  }

  private void answerSlice(int count, long sinceNanos) {
    WaitingCall<R> member = endSlice(count);
    while (member != null) {
      WaitingCall<R> following = take(member);
      answer(member.waiter(), sinceNanos);
      member = following;
    }
  }

  private void drop() {
    while (next != null) {
      endSlice(SLICE);
    }
  }

  /// Ends the next waits, and returns the chain of those that had not ended before. Neighbours with
  /// the same caller return their slots together, because all executors share the account's lock.
  private @Nullable WaitingCall<R> endSlice(int count) {
    WaitingCall<R> first = null;
    WaitingCall<R> last = null;
    int slots = 0;
    for (int i = 0; i < count && next != null; i++) {
      WaitingCall<R> member = next;
      next = take(member);
      if (!member.end()) {
        continue;
      }
      if (last == null) {
        first = member;
      } else {
        last.next = member;
        if (!last.waiter().caller().equals(member.waiter().caller())) {
          engine.ended(last.waiter().caller(), slots);
          slots = 0;
        }
      }
      last = member;
      slots++;
    }
    if (last != null) {
      engine.ended(last.waiter().caller(), slots);
    }
    return first;
  }

  /// Unlinks a waiter, so that a reference to it does not keep the others in memory.
  private static <R> @Nullable WaitingCall<R> take(WaitingCall<R> member) {
    WaitingCall<R> following = member.next;
    member.next = null;
    member.previous = null;
    return following;
  }

  private void answer(Waiter<R> waiter, long sinceNanos) {
    waiter.trace().enter(RequestTrace.Phase.EXECUTION, sinceNanos);
    try {
      if (result != null) {
        waiter.answer(result);
      } else if (failure != null) {
        waiter.fail(failure);
      }
    } catch (RuntimeException thrown) {
      LOG.error("failed to deliver the result of a blocking query", thrown);
    }
  }
}

package org.consulkv.server.engine.blocking;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.consulkv.ports.RequestTrace;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delivers a result to the waiters of one executor, in slices, so that thousands of responses do
/// not delay the event loop's other connections.
///
/// Threading: confined to that executor.
final class ResultDelivery<R> implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ResultDelivery.class);
  private static final int SLICE = 256;

  private final BlockingQueries engine;
  private final Executor executor;
  private final @Nullable Indexed<R> result;
  private final @Nullable RuntimeException failure;
  private final long wokenNanos;
  private @Nullable WaitingCall<R> next;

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

  @Override
  public void run() {
    WaitingCall<R> member = endSlice();
    while (member != null) {
      WaitingCall<R> following = take(member);
      answer(member.waiter());
      member = following;
    }
    if (next != null) {
      start();
    }
  }

  private void drop() {
    while (next != null) {
      endSlice();
    }
  }

  /// Ends the next waits, and returns the chain of those that had not ended before. Neighbours with
  /// the same caller return their slots together, because all executors share the account's lock.
  private @Nullable WaitingCall<R> endSlice() {
    WaitingCall<R> first = null;
    WaitingCall<R> last = null;
    int slots = 0;
    for (int i = 0; i < SLICE && next != null; i++) {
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

  private void answer(Waiter<R> waiter) {
    waiter.trace().enter(RequestTrace.Phase.EXECUTION, wokenNanos);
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

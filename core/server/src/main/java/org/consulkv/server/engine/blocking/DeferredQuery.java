package org.consulkv.server.engine.blocking;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.RequestTrace;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;

/// A blocking query whose evaluation continues on another thread. It passes the result on to the
/// waiter's executor.
///
/// Threading: thread-safe; guarded by its own lock, which is not held while others are called.
final class DeferredQuery<R> implements ParkedQuery, Waiter<R> {
  private final Waiter<R> waiter;
  private @Nullable ParkedQuery parked;
  private boolean expired;
  private volatile boolean cancelled;

  DeferredQuery(Waiter<R> waiter) {
    this.waiter = waiter;
  }

  /// Evaluates the query, unless it was cancelled meanwhile.
  void start(Function<Waiter<R>, ParkedQuery> ask) {
    if (cancelled) {
      return;
    }
    ParkedQuery asked;
    try {
      asked = ask.apply(this);
    } catch (RuntimeException failure) {
      fail(failure);
      return;
    }
    boolean expires;
    synchronized (this) {
      parked = asked;
      expires = expired;
    }
    if (cancelled) {
      asked.cancel();
    } else if (expires) {
      asked.expire();
    }
  }

  @Override
  public void expire() {
    ParkedQuery asked;
    synchronized (this) {
      expired = true;
      asked = parked;
    }
    if (asked != null) {
      asked.expire();
    }
  }

  @Override
  public void cancel() {
    ParkedQuery asked;
    synchronized (this) {
      cancelled = true;
      asked = parked;
    }
    if (asked != null) {
      asked.cancel();
    }
  }

  @Override
  public CallerId caller() {
    return waiter.caller();
  }

  @Override
  public boolean acceptsGzip() {
    return waiter.acceptsGzip();
  }

  @Override
  public RequestTrace trace() {
    return waiter.trace();
  }

  @Override
  public boolean endsWithoutLeader(Duration silence) {
    return waiter.endsWithoutLeader(silence);
  }

  @Override
  public Executor executor() {
    return waiter.executor();
  }

  @Override
  public void answer(Indexed<R> result) {
    deliver(() -> waiter.answer(result));
  }

  @Override
  public void fail(RuntimeException failure) {
    deliver(() -> waiter.fail(failure));
  }

  private void deliver(Runnable delivery) {
    try {
      executor()
          .execute(() -> {
            if (!cancelled) {
              delivery.run();
            }
          });
    } catch (RejectedExecutionException ended) {
      cancel(); // its connections are closed
    }
  }
}

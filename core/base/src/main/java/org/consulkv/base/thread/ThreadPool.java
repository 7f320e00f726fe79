package org.consulkv.base.thread;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// A bounded number of daemon threads, which start on demand and take tasks in order.
///
/// At the [ThreadLimit], the JDK's pools drop the task and throw an [Error] at its submitter, such
/// as an event loop or the thread that applies the log. Here the task stays in the queue, and the
/// pool keeps trying to start a thread.
///
/// Threading: thread-safe.
public final class ThreadPool extends ThreadPoolExecutor {
  private static final long IDLE_SECONDS = 1;

  /// Runs on the JDK's thread for delays, which an agent starts in advance.
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);

  private final AtomicBoolean retrying = new AtomicBoolean();

  ThreadPool(ThreadFactory factory, int threads, int maxQueued, RejectedExecutionHandler policy) {
    super(
        threads,
        threads,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(maxQueued),
        policy);
    setThreadFactory(worker -> factory.newThread(() -> withRetry(worker)));
  }

  /// Returns a pool whose threads stay until it is shut down. The caller bounds the number of
  /// waiting tasks.
  public static ThreadPool of(String name, int threads) {
    return of(name, threads, Integer.MAX_VALUE, new AbortPolicy());
  }

  /// @param policy applies if the queue is full, or the pool is shut down
  public static ThreadPool of(
      String name, int threads, int maxQueued, RejectedExecutionHandler policy) {
    Thread.Builder builder = Thread.ofPlatform().daemon();
    builder = threads == 1 ? builder.name(name) : builder.name(name + "-", 0);
    return new ThreadPool(builder.factory(), threads, maxQueued, policy);
  }

  /// Returns one thread for delayed tasks. It starts now, so that no task depends on its start.
  public static ScheduledExecutorService scheduling(String name, RejectedExecutionHandler policy) {
    ThreadFactory factory = Thread.ofPlatform().daemon().name(name).factory();
    var thread = new ScheduledThreadPoolExecutor(1, factory, policy);
    thread.prestartCoreThread();
    return thread;
  }

  /// Lets idle threads end, so that the pool need not be shut down.
  public ThreadPool endingWhenIdle() {
    allowCoreThreadTimeOut(true);
    return this;
  }

  @Override
  public void execute(Runnable task) {
    if (isShutdown() || !getQueue().offer(task) || (isShutdown() && remove(task))) {
      getRejectedExecutionHandler().rejectedExecution(task, this);
    } else {
      withRetry(this::prestartCoreThread);
    }
  }

  /// Runs a step that may start a thread. A worker does that too: it starts its successor if it
  /// ends while a task arrives.
  private void withRetry(Runnable step) {
    try {
      step.run();
    } catch (OutOfMemoryError e) {
      if (!ThreadLimit.isCauseOf(e)) {
        throw e;
      }
      if (!retrying.getAndSet(true)) {
        LATER.execute(this::retry);
      }
    }
  }

  private void retry() {
    retrying.set(false);
    if (getQueue().peek() != null) {
      withRetry(this::prestartCoreThread);
    }
  }
}

package org.consulkv.simulator.machine;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractEventExecutor;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.consulkv.ports.Timers;

/// An event loop of Netty without channels, whose tasks are events of a process.
///
/// Threading: confined to the simulation's thread.
public final class SimulatedEventLoop extends AbstractEventExecutor implements EventLoop {
  private final SimulatedProcess process;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Ticker ticker = new ProcessTicker();
  private boolean isRunning;

  public SimulatedEventLoop(SimulatedProcess process) {
    this.process = process;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (tasks.size() == 1) {
      process.execute(this::runTasks);
    }
  }

  /// A task stays in the queue while it runs, so that those it adds need no further event.
  private void runTasks() {
    while (!tasks.isEmpty()) {
      runNow(tasks.element());
      tasks.remove();
    }
  }

  /// Runs a task on this loop within the current event, as for data that a socket has received.
  public void runNow(Runnable task) {
    isRunning = true;
    try {
      task.run();
    } finally {
      isRunning = false;
    }
  }

  @Override
  public boolean inEventLoop(Thread thread) {
    return isRunning;
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return schedule(Executors.callable(task), delay, unit);
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
    return new ScheduledTask<>(task, unit.toNanos(delay), 0);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long first, long delay, TimeUnit unit) {
    return new ScheduledTask<>(Executors.callable(task), unit.toNanos(first), unit.toNanos(delay));
  }

  private final class ScheduledTask<V> extends DefaultPromise<V> implements ScheduledFuture<V> {
    private final Callable<V> task;

    /// 0 for a task that runs once.
    private final long pauseNanos;

    private long dueNanos;
    private Timers.Scheduled timer = () -> {};

    ScheduledTask(Callable<V> task, long delayNanos, long pauseNanos) {
      super(SimulatedEventLoop.this);
      this.task = task;
      this.pauseNanos = pauseNanos;
      runAfter(delayNanos);
    }

    private void runAfter(long delayNanos) {
      dueNanos = process.nanos() + delayNanos;
      timer = process.after(Duration.ofNanos(delayNanos), () -> runNow(this::run));
    }

    private void run() {
      V result;
      try {
        result = task.call();
      } catch (Exception e) {
        throw new AssertionError("a scheduled task has failed", e);
      }
      if (pauseNanos == 0) {
        trySuccess(result);
      } else if (!isCancelled()) {
        runAfter(pauseNanos);
      }
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
      timer.cancel();
      return super.cancel(mayInterrupt);
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(dueNanos - process.nanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }
  }

  @Override
  public Ticker ticker() {
    return ticker;
  }

  private final class ProcessTicker implements Ticker {
    @Override
    public long initialNanoTime() {
      return 0;
    }

    @Override
    public long nanoTime() {
      return process.nanos();
    }

    @Override
    public void sleep(long delay, TimeUnit unit) {
      throw unsupported();
    }
  }

  @Override
  public EventLoopGroup parent() {
    return this;
  }

  @Override
  public EventLoop next() {
    return this;
  }

  @Override
  public boolean isShuttingDown() {
    return !process.isAlive();
  }

  @Override
  public boolean isShutdown() {
    return !process.isAlive();
  }

  @Override
  public boolean isTerminated() {
    return !process.isAlive();
  }

  @Override
  public ChannelFuture register(Channel channel) {
    throw unsupported();
  }

  @Override
  public ChannelFuture register(ChannelPromise promise) {
    throw unsupported();
  }

  @Override
  @Deprecated
  public ChannelFuture register(Channel channel, ChannelPromise promise) {
    throw unsupported();
  }

  @Override
  public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
    throw unsupported();
  }

  @Override
  @Deprecated
  public void shutdown() {
    throw unsupported();
  }

  @Override
  public Future<?> terminationFuture() {
    throw unsupported();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    throw unsupported();
  }

  private static UnsupportedOperationException unsupported() {
    return new UnsupportedOperationException(
        "this loop only runs tasks, and ends with its process");
  }
}

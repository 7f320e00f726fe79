package org.consulkv.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/// The background tasks of a client.
///
/// Threading: thread-safe; guarded by its own lock, which is not held while tasks run or stop.
final class Background {
  private static final Duration WATCH_WAIT = Duration.ofSeconds(55);

  /// An agent that hangs is noticed only after the wait.
  private static final Duration FAILOVER_WATCH_WAIT = Duration.ofSeconds(10);

  private static final long MIN_BACKOFF_MILLIS = 100;
  private static final long MAX_BACKOFF_MILLIS = 5000;

  private final Consumer<? super RuntimeException> onError;
  private final Duration timeout;
  private final List<Task> tasks = new ArrayList<>();
  private boolean closed;

  Background(Consumer<? super RuntimeException> onError, Duration timeout) {
    this.onError = onError;
    this.timeout = timeout;
  }

  /// Repeats a step on a new thread, with a growing delay after failures.
  ///
  /// @param cleanup runs once when the task is closed
  Task repeat(String name, Consumer<Task> step, Runnable cleanup) {
    Task task = new Task(name, step, cleanup);
    synchronized (this) {
      if (!closed) {
        tasks.add(task);
        task.thread.start();
        return task;
      }
    }
    cleanUp(cleanup);
    throw new IllegalStateException("the client is closed");
  }

  /// Reports the current result on this thread, and then each different one on the thread of the
  /// task.
  <T> Subscription watch(
      Transport transport,
      String target,
      Function<Transport.Response, T> parse,
      Consumer<? super T> listener) {
    Duration wait = transport.hasSeveralAgents() ? FAILOVER_WATCH_WAIT : WATCH_WAIT;
    Transport.Response first = transport.get(target);
    T initial = parse.apply(first);
    listener.accept(initial);
    return repeat(
        "watch",
        new Consumer<>() {
          private T last = initial;
          private long index = first.index();

          @Override
          public void accept(Task task) {
            long previous = index;
            index = 0; // after a failure, the agent may be a new one with smaller indexes
            Transport.Response response =
                previous == 0 ? transport.get(target) : transport.await(target, previous, wait);
            T result = parse.apply(response);
            index = Math.max(1, response.index());
            if (!result.equals(last)) {
              last = result;
              task.deliver(() -> listener.accept(result));
            } else if (index <= previous) {
              task.pause(Duration.ofMillis(MIN_BACKOFF_MILLIS));
            }
          }
        },
        () -> {});
  }

  /// Runs an action even if the thread was interrupted, and reports its failure.
  void cleanUp(Runnable action) {
    boolean interrupted = Thread.interrupted();
    try {
      action.run();
    } catch (RuntimeException e) {
      report(e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void report(RuntimeException error) {
    try {
      onError.accept(error);
    } catch (RuntimeException e) {
      ConsulClient.Builder.log(e);
    }
  }

  /// Closes the oldest task first, so that an election ends before its lock is considered.
  void close() {
    List<Task> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(tasks);
    }
    for (Task task : open) {
      if (!task.closedByOwner) {
        task.close();
      }
    }
  }

  private synchronized boolean remove(Task task) {
    return tasks.remove(task);
  }

  final class Task implements Subscription {
    private final Thread thread;
    private final Runnable cleanup;
    private volatile boolean stopped;
    private volatile boolean closedByOwner;

    private Task(String name, Consumer<Task> step, Runnable cleanup) {
      this.cleanup = cleanup;
      thread = new Thread(() -> run(step), "consul-client-" + name);
      thread.setDaemon(true);
    }

    private void run(Consumer<Task> step) {
      long backoffMillis = MIN_BACKOFF_MILLIS;
      while (isRunning()) {
        try {
          step.accept(this);
          backoffMillis = MIN_BACKOFF_MILLIS;
        } catch (RuntimeException e) {
          failed(e);
          pause(
              Duration.ofMillis(
                  ThreadLocalRandom.current().nextLong(backoffMillis / 2, backoffMillis)));
          backoffMillis = Math.min(MAX_BACKOFF_MILLIS, backoffMillis * 2);
        }
      }
    }

    /// Called by the task. Clears the interrupt status, which a callback may have left set.
    synchronized boolean isRunning() {
      Thread.interrupted();
      return !stopped;
    }

    /// Reports an error, unless closing the task caused it.
    void failed(RuntimeException error) {
      if (!stopped) {
        report(error);
      }
    }

    /// Runs a callback. Its failure does not stop the task.
    void deliver(Runnable callback) {
      try {
        if (!stopped) {
          callback.run();
        }
      } catch (RuntimeException e) {
        failed(e);
      }
    }

    /// Waits until the time has passed or the task is closed.
    void pause(Duration time) {
      long end = System.nanoTime() + time.toNanos();
      while (isRunning() && end - System.nanoTime() > 0) {
        LockSupport.parkNanos(end - System.nanoTime());
      }
    }

    /// Ends the repetition. The cleanup still waits for [#close].
    void finish() {
      stopped = true;
    }

    /// Exempts this task from [Background#close], because another task closes it.
    void leaveToOwner() {
      closedByOwner = true;
    }

    /// Atomic with [#isRunning]: a task that has seen the stop is not interrupted in its cleanup.
    private synchronized void stopAndInterrupt() {
      stopped = true;
      thread.interrupt();
    }

    @Override
    public void close() {
      if (!remove(this)) {
        return;
      }
      if (Thread.currentThread().equals(thread)) {
        finish();
      } else {
        stopAndInterrupt();
        cleanUp(this::join);
      }
      cleanUp(cleanup);
    }

    private void join() {
      try {
        TimeUnit.NANOSECONDS.timedJoin(thread, TimeUnit.NANOSECONDS.convert(timeout));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}

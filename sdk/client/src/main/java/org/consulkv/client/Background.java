package org.consulkv.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// The background tasks of a client.
///
/// Threading: thread-safe; guarded by its own lock, which is not held while tasks run or stop.
final class Background {
  private static final long MIN_BACKOFF_MILLIS = 100;
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);
  private static final long MAX_RETRY_AFTER_MILLIS = 60_000;
  private static final int MAX_WARNINGS = 100;

  private final Consumer<? super RuntimeException> onError;
  private final Duration timeout;
  private final List<Task> tasks = new ArrayList<>();
  private final Set<ServiceRegistration> registrations = ConcurrentHashMap.newKeySet();
  private final Set<String> warnings = new HashSet<>();
  private boolean closed;

  Background(Consumer<? super RuntimeException> onError, Duration timeout) {
    this.onError = onError;
    this.timeout = timeout;
  }

  /// Repeats a step on a new thread, with a growing delay after failures.
  ///
  /// @param cleanup runs once when the task is closed
  Task repeat(String name, Consumer<Task> step, Runnable cleanup) {
    Task task = newTask(name, MAX_BACKOFF, step, cleanup);
    task.start();
    return task;
  }

  /// Like [#repeat], for a task that the caller starts.
  Task newTask(String name, Duration maxBackoff, Consumer<Task> step, Runnable cleanup) {
    return new Task(name, maxBackoff, step, cleanup);
  }

  /// The registrations that [#close] drains.
  Set<ServiceRegistration> registrations() {
    return registrations;
  }

  /// Reports a warning unless it was reported before.
  void reportOnce(RuntimeException warning) {
    synchronized (this) {
      if (warnings.size() == MAX_WARNINGS || !warnings.add(warning.toString())) {
        return;
      }
    }
    report(warning);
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

  void report(RuntimeException error) {
    try {
      onError.accept(error);
    } catch (RuntimeException e) {
      ConsulClient.Builder.log(e);
    }
  }

  /// Drains all registrations together, while the calls that still arrive can use watches and
  /// locks. Then closes the oldest task first, so that an election ends before its lock is
  /// considered.
  void close() {
    List<ServiceRegistration> draining = List.copyOf(registrations);
    draining.forEach(ServiceRegistration::stop);
    draining.forEach(ServiceRegistration::close);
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
    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile boolean stopped;
    private volatile boolean closedByOwner;

    private Task(String name, Duration maxBackoff, Consumer<Task> step, Runnable cleanup) {
      this.cleanup = cleanup;
      thread = new Thread(() -> run(step, maxBackoff.toMillis()), "consul-client-" + name);
      thread.setDaemon(true);
    }

    void start() {
      synchronized (Background.this) {
        if (!closed) {
          tasks.add(this);
          thread.start();
          return;
        }
      }
      cleanUp(cleanup);
      throw new IllegalStateException("the client is closed");
    }

    /// A failure is not reported again while it repeats.
    private void run(Consumer<Task> step, long maxBackoffMillis) {
      long backoffMillis = MIN_BACKOFF_MILLIS;
      String lastFailure = "";
      while (isRunning()) {
        try {
          step.accept(this);
          backoffMillis = MIN_BACKOFF_MILLIS;
          lastFailure = "";
        } catch (RuntimeException e) {
          if (!e.toString().equals(lastFailure)) {
            lastFailure = e.toString();
            failed(e);
          }
          long askedMillis = e instanceof ConsulException call ? call.retryAfter().toMillis() : 0;
          long randomMillis =
              ThreadLocalRandom.current().nextLong(backoffMillis / 2, backoffMillis);
          pause(
              Duration.ofMillis(
                  Math.max(randomMillis, Math.min(askedMillis, MAX_RETRY_AFTER_MILLIS))));
          backoffMillis = Math.min(maxBackoffMillis, backoffMillis * 2);
        }
      }
    }

    /// Ends the current pause, or the next one. Any thread may call it.
    void wake() {
      woken.set(true);
      LockSupport.unpark(thread);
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

    /// Waits until the time has passed, or the task is woken or closed.
    void pause(Duration time) {
      long end = System.nanoTime() + time.toNanos();
      while (isRunning() && !woken.getAndSet(false) && end - System.nanoTime() > 0) {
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

package org.consulkv.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.consulkv.client.ConsulException.Kind;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.SystemClock;
import org.consulkv.protocol.retry.Retries.Backoff;
import org.jspecify.annotations.Nullable;

/// The background work of a client: [Task]s that repeat until they are closed, and jobs that end by
/// themselves, such as the release of a lock.
///
/// No `Throwable` ends this work in silence. Kotlin throws checked exceptions undeclared, and a
/// missing class causes an `Error`, so every step, callback and job runs below a handler for all of
/// them, which reports to the application.
///
/// [#close] has one deadline. It closes everything in parallel jobs, so that a callback or a
/// request that hangs delays nothing else, and then waits for all jobs.
///
/// Threading: thread-safe; guarded by its own lock, which is not held while tasks run or stop.
final class Background {
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);
  private static final int MAX_WARNINGS = 100;
  private static final ScopedValue<Boolean> IN_WORKER = ScopedValue.newInstance();

  private final Consumer<? super RuntimeException> onError;
  private final Duration timeout;
  private final List<Task> tasks = new ArrayList<>();
  private final Set<ServiceRegistration> registrations = ConcurrentHashMap.newKeySet();
  private final Set<String> warnings = new HashSet<>();
  private final Set<Thread> jobs = new HashSet<>();
  private final AtomicReference<@Nullable Thread> closer = new AtomicReference<>();
  private final CountDownLatch disconnected = new CountDownLatch(1);
  private volatile boolean draining;
  private boolean closed;

  Background(Consumer<? super RuntimeException> onError, Duration timeout) {
    this.onError = onError;
    this.timeout = timeout;
  }

  /// Repeats a step on a virtual thread, with a growing delay after failures.
  ///
  /// @param cleanup runs once when the task is closed
  Task repeat(String name, Consumer<Task> step, Runnable cleanup) {
    Task task = newTask(Thread.ofVirtual(), name, step, cleanup);
    task.start();
    return task;
  }

  /// Like [#repeat], for a task that the caller starts.
  ///
  /// @param kind a platform thread for work that must keep a deadline, because the application's
  ///   virtual threads can occupy all carriers
  Task newTask(Thread.Builder kind, String name, Consumer<Task> step, Runnable cleanup) {
    return new Task(kind, name, step, cleanup);
  }

  /// Runs a job once on a new thread. [#close] waits for it, and does not interrupt it.
  synchronized void run(String name, Runnable job) {
    Thread thread =
        worker(
            Thread.ofVirtual(),
            name,
            () -> {
              try {
                cleanUp(job);
              } finally {
                endJob();
              }
            });
    thread.start();
    jobs.add(thread);
  }

  /// Runs a job on this thread, and lets [#close] wait for it.
  void runHere(Runnable job) {
    boolean isNew;
    synchronized (this) {
      isNew = jobs.add(Thread.currentThread());
    }
    try {
      cleanUp(job);
    } finally {
      if (isNew) {
        endJob();
      }
    }
  }

  private static Thread worker(Thread.Builder kind, String name, Runnable work) {
    return kind.name("consul-client-" + name)
        .unstarted(() -> ScopedValue.where(IN_WORKER, true).run(work));
  }

  private synchronized void endJob() {
    jobs.remove(Thread.currentThread());
    notifyAll();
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
    } catch (Throwable e) {
      report(e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Notifies the error handler, except of a request that closing the client has cancelled.
  void report(Throwable failure) {
    if (failure instanceof Agents.ClosedException && closer.get() != null) {
      return;
    }
    RuntimeException error = unchecked(failure);
    try {
      onError.accept(error);
    } catch (Throwable e) {
      ConsulClient.Builder.log(error);
      ConsulClient.Builder.log(unchecked(e));
    }
  }

  private static RuntimeException unchecked(Throwable failure) {
    return switch (failure) {
      case ClientError error -> ConsulException.of(error);
      case RuntimeException error -> error;
      default -> new CompletionException(failure);
    };
  }

  /// Ends all work within the timeout plus the longest drain time. A second caller waits for the
  /// first, unless it is a callback, for which the first may be waiting.
  ///
  /// @param disconnect cancels the requests that are left
  void close(Runnable disconnect) {
    boolean isFirst = closer.compareAndSet(null, Thread.currentThread());
    if (!isFirst && (IN_WORKER.isBound() || isCloser(Thread.currentThread()))) {
      return;
    }
    boolean interrupted = Thread.interrupted();
    try {
      if (isFirst) {
        closeAll(interrupted);
      } else {
        disconnected.await();
      }
    } catch (InterruptedException _) {
      interrupted = true;
    } finally {
      if (isFirst) {
        cleanUp(disconnect);
        disconnected.countDown();
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Drains the registrations first, while the calls that still arrive can use watches and locks.
  /// Half of the timeout is reserved for the rest, which another agent may be able to release.
  private void closeAll(boolean skipsDrain) throws InterruptedException {
    long startNanos = System.nanoTime();
    List<ServiceRegistration> open = List.copyOf(registrations);
    Duration drain =
        open.stream()
            .map(ServiceRegistration::drainTime)
            .max(Comparator.naturalOrder())
            .orElse(Duration.ZERO);
    try {
      draining = true;
      for (ServiceRegistration registration : open) {
        run(
            "deregistration",
            () -> {
              if (skipsDrain) {
                Thread.currentThread().interrupt();
              }
              registration.close();
            });
      }
      await(
          () -> open.stream().noneMatch(registrations::contains),
          startNanos,
          drain.plus(timeout.dividedBy(2)));
    } finally {
      draining = false;
      stopTasks();
    }
    await(jobs::isEmpty, startNanos, drain.plus(timeout));
    List<String> left = jobNames();
    if (!left.isEmpty()) {
      String limit = Durations.format(drain.plus(timeout));
      report(
          new ConsulException(
              Kind.TIMEOUT,
              "closing the client timed out after "
                  + limit
                  + "; its locks and instances expire by their TTL: unfinished="
                  + left,
              null));
    }
  }

  /// Stops the oldest task first, so that an election ends before its lock is considered.
  private void stopTasks() {
    List<Task> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(tasks);
    }
    for (Task task : open) {
      if (!task.closedByOwner && remove(task)) {
        task.stop();
        run("close-" + task.name, task::awaitAndCleanUp);
      }
    }
  }

  /// Checks the condition whenever a job has ended.
  private synchronized void await(BooleanSupplier condition, long startNanos, Duration limit)
      throws InterruptedException {
    long limitNanos = TimeUnit.NANOSECONDS.convert(limit);
    while (!condition.getAsBoolean() && System.nanoTime() - startNanos < limitNanos) {
      TimeUnit.NANOSECONDS.timedWait(this, limitNanos - (System.nanoTime() - startNanos));
    }
  }

  private synchronized List<String> jobNames() {
    return jobs.stream().map(Thread::getName).distinct().sorted().toList();
  }

  private boolean isCloser(Thread thread) {
    return thread.equals(closer.get());
  }

  private synchronized boolean remove(Task task) {
    return tasks.remove(task);
  }

  final class Task implements Subscription {
    private static final Duration FIRST_BACKOFF = Duration.ofMillis(100);

    private final String name;
    private final Thread thread;
    private final Runnable cleanup;
    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile boolean stopped;
    private volatile boolean closedByOwner;

    private Task(Thread.Builder kind, String name, Consumer<Task> step, Runnable cleanup) {
      this.cleanup = cleanup;
      this.name = name;
      thread = worker(kind, name, () -> loop(step));
    }

    void start() {
      register(thread::start);
    }

    /// Spares a task that is closed before that time its thread. The timer is a platform thread.
    void startAfter(Duration delay) {
      Executor later =
          CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run);
      register(() -> later.execute(() -> cleanUp(this::startUnlessStopped)));
    }

    private synchronized void startUnlessStopped() {
      if (!stopped) {
        thread.start();
      }
    }

    private void register(Runnable starter) {
      synchronized (Background.this) {
        if (!closed) {
          tasks.add(this);
          starter.run();
          return;
        }
      }
      cleanUp(cleanup);
      throw new Agents.ClosedException();
    }

    /// A failure is not reported again while it repeats.
    private void loop(Consumer<Task> step) {
      var backoff = new Backoff(SystemClock.INSTANCE, FIRST_BACKOFF, MAX_BACKOFF);
      while (isRunning()) {
        try {
          step.accept(this);
          backoff.reset();
        } catch (Throwable e) {
          if (backoff.record(e)) {
            failed(e);
          }
          pause(backoff.next(e instanceof ConsulException call ? call.error() : e));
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
    void failed(Throwable error) {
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
      } catch (Throwable e) {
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
    private synchronized void stop() {
      stopped = true;
      if (!isClosingItself()) {
        thread.interrupt();
      }
    }

    private boolean isClosingItself() {
      return Thread.currentThread().equals(thread) || isCloser(thread);
    }

    @Override
    public void close() {
      if (remove(this)) {
        stop();
        awaitAndCleanUp();
      }
    }

    private void awaitAndCleanUp() {
      if (!isClosingItself()) {
        cleanUp(this::join);
      }
      cleanUp(cleanup);
    }

    /// A health check that hangs must leave time for the deregistration of its instance.
    private void join() {
      Duration limit = draining ? timeout.dividedBy(4) : timeout;
      try {
        TimeUnit.NANOSECONDS.timedJoin(thread, TimeUnit.NANOSECONDS.convert(limit));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}

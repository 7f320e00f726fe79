package org.consulkv.ports.loop;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;

/// Repeats work in rounds, one at a time. No failure ends it: a round that throws, or whose future
/// fails, is reported to [Timers#taskFailed], and the next one follows after a backoff, which
/// honours [RetryAfter]. Background work is [#blocking].
///
/// Threading: thread-safe once configured; guarded by its own lock, which is not held while work or
/// callbacks run. A stopped round of [AsyncWork] may still be running when a new one starts.
public final class PeriodicTask implements AutoCloseable {
  /// A pause without a timer. See [#wake] and [Round#endPause].
  public static final Duration UNTIL_WOKEN = ChronoUnit.FOREVER.getDuration();

  private final String name;
  private final Timers timers;
  private final Backoff backoff;
  private final AsyncWork work;
  private @Nullable Executor executor;
  private ObjIntConsumer<Throwable> failureListener = (_, _) -> {};

  /// Null while the task is stopped.
  private @Nullable Round current;

  private boolean running;
  private boolean woken;
  private boolean closed;

  /// The work of one round, on a thread of its own. It never overlaps with an earlier round.
  @FunctionalInterface
  public interface Work {
    /// Returns the pause before the next round. It waits with [Round#await] and [Round#sleep].
    Duration run(Round round);
  }

  /// A round that begins on the thread that starts or wakes the task, for work in which hand-overs
  /// count: waiting queries, Raft, gossip and the expiry of TTLs.
  @FunctionalInterface
  public interface AsyncWork {
    /// Returns the pause before the next round. It may block only with [PeriodicTask#on].
    CompletableFuture<Duration> run(Round round);
  }

  /// Creates a task that is stopped.
  ///
  /// @param name a constant in snake case, for the log and as the label of a metric
  public PeriodicTask(String name, Timers timers, Backoff backoff, AsyncWork work) {
    this.name = name;
    this.timers = timers;
    this.backoff = backoff;
    this.work = work;
  }

  /// Creates a stopped task whose rounds run on [Timers#threads].
  public static PeriodicTask blocking(String name, Timers timers, Backoff backoff, Work work) {
    var lastTurn = new AtomicReference<>(CompletableFuture.completedFuture(true));
    return new PeriodicTask(
        name,
        timers,
        backoff,
        round -> {
          var turn = new CompletableFuture<Boolean>();
          return lastTurn
              .getAndSet(turn)
              .thenApplyAsync(
                  _ -> round.isCurrent() ? work.run(round) : UNTIL_WOKEN, timers.threads())
              .whenComplete((_, _) -> turn.complete(true));
        });
  }

  /// Creates a stopped task with the same pause after every round, also after a failed one.
  public static PeriodicTask every(String name, Timers timers, Duration pause, Runnable action) {
    return new PeriodicTask(
        name,
        timers,
        Backoff.fixed(pause),
        _ -> {
          action.run();
          return CompletableFuture.completedFuture(pause);
        });
  }

  /// Runs the rounds that follow a pause on this executor, and not on the thread of the timers.
  public PeriodicTask on(Executor executor) {
    this.executor = executor;
    return this;
  }

  /// Sets a listener for the cause of each failure and the number of consecutive ones, from 1.
  public PeriodicTask onFailure(ObjIntConsumer<Throwable> listener) {
    failureListener = listener;
    return this;
  }

  /// Starts with a round. Does nothing if the task is started or closed.
  public void start() {
    open().ifPresent(this::runAfter);
  }

  /// Like [#start], with a pause before the first round.
  public void startAfter(Duration pause) {
    open().ifPresent(round -> schedule(round, pause));
  }

  /// Runs a round now, or directly after the running one. Does nothing if stopped.
  public void wake() {
    Round round = current();
    if (round != null) {
      runAfter(round);
    }
  }

  /// Abandons the current round, whose result is ignored. The task can be started again.
  public void stop() {
    Round last;
    synchronized (this) {
      last = current;
      current = null;
      running = false;
    }
    if (last != null) {
      last.ended.complete(null);
    }
  }

  /// Stops permanently.
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    stop();
  }

  public boolean isStarted() {
    return current() != null;
  }

  private synchronized @Nullable Round current() {
    return current;
  }

  /// Returns a round without work, which owns the pause before the first real one.
  private synchronized Optional<Round> open() {
    if (closed || current != null) {
      return Optional.empty();
    }
    current = new Round(false, 0);
    return Optional.of(current);
  }

  private void runAfter(Round previous) {
    Round round;
    synchronized (this) {
      if (!previous.isCurrent()) {
        return;
      }
      woken = running;
      if (running) {
        return;
      }
      running = true;
      round = new Round(previous.succeeded, previous.failures);
      current = round;
    }
    previous.ended.complete(null);
    AsyncErrors.whenDone(
        AsyncErrors.attempt(() -> work.run(round)).thenApply(Objects::requireNonNull),
        (pause, failure) -> {
          if (failure == null) {
            finish(round, pause, 0);
          } else if (round.isCurrent()) {
            failed(round, AsyncErrors.cause(failure));
          }
        });
  }

  private void failed(Round round, Throwable cause) {
    int failures = round.failures + 1;
    try {
      timers.taskFailed(name, cause);
      failureListener.accept(cause, failures);
    } finally {
      finish(round, RetryAfter.honoured(backoff.pause(failures), cause), failures);
    }
  }

  private void finish(Round round, Duration pause, int failures) {
    boolean again;
    synchronized (this) {
      if (!round.isCurrent()) {
        return;
      }
      round.failures = failures;
      round.succeeded = failures == 0;
      running = false;
      again = woken;
    }
    schedule(round, again ? Duration.ZERO : pause);
  }

  private void schedule(Round round, Duration pause) {
    Runnable next = () -> round.execute(() -> runAfter(round));
    if (pause.isZero() && executor != null) {
      next.run();
    } else if (!pause.equals(UNTIL_WOKEN)) {
      round.onEnd(timers.after(pause, next)::cancel);
    }
  }

  /// Ends the work of a stopped round. It is no exception, so that work does not catch it.
  private static final class Stopped extends Error {}

  /// One run of the work and the pause after it. It ends with the next round, or with a stop.
  ///
  /// Threading: as its task.
  public final class Round {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final boolean followsSuccess;
    private int failures;
    private boolean succeeded;

    private Round(boolean followsSuccess, int failures) {
      this.followsSuccess = followsSuccess;
      this.failures = failures;
    }

    /// False for the first round after a start or a failure.
    public boolean followsSuccess() {
      return followsSuccess;
    }

    /// Whether this round has not ended. Check it before you use a late answer.
    public boolean isCurrent() {
      return equals(current());
    }

    /// Makes a call and returns its result. If the task is stopped before or during the call, the
    /// [Work] ends here, and only its `finally` blocks run.
    public <T extends @Nullable Object> T await(Supplier<CompletableFuture<T>> call) {
      requireCurrent();
      CompletableFuture<T> result = call.get();
      timers.threads().await(CompletableFuture.anyOf(result, ended).handle((_, _) -> true));
      requireCurrent();
      return timers.threads().await(result);
    }

    /// Like [#await], for a pause that [PeriodicTask#wake] does not shorten. A pause of zero lets
    /// other virtual threads run.
    public void sleep(Duration pause) {
      var over = new CompletableFuture<Boolean>();
      try {
        await(() -> timers.completeOnTimeout(over, true, pause));
      } finally {
        over.complete(true); // cancels the timer
      }
    }

    private void requireCurrent() {
      if (!isCurrent()) {
        throw new Stopped();
      }
    }

    /// Cancels a call or a watch when this round ends; at once if it has ended.
    public void onEnd(Runnable cancel) {
      AsyncErrors.report(ended.thenRun(cancel));
    }

    /// Shortens the pause of this round to zero. The next round does not run on this thread.
    public void endPause() {
      schedule(this, Duration.ZERO);
    }

    void execute(Runnable step) {
      if (executor == null) {
        step.run();
      } else {
        executor.execute(step);
      }
    }
  }
}

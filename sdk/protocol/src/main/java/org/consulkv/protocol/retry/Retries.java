package org.consulkv.protocol.retry;

import java.time.Duration;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.NetworkFault;
import org.consulkv.protocol.http.RetryBudget;
import org.consulkv.protocol.http.Transport;
import org.jspecify.annotations.Nullable;

/// Decides whether and when a failed request is repeated, for all our clients.
///
/// - A transport asks a [Call] after each failed attempt.
/// - [#during] repeats an action for a limited time.
/// - An endless loop pauses for [#pauseAfter], or for the growing pauses of a [Backoff].
public final class Retries {
  private static final Duration QUICK_PAUSE = Duration.ofMillis(70);

  /// A loop asks again after this time, whatever `Retry-After` says.
  private static final Duration MAX_LOOP_PAUSE = Duration.ofMinutes(1);

  private Retries() {}

  /// Repeats an action that is safe to repeat after [transient][ClientError#isTransient] errors:
  /// behind a load balancer, the next connection may reach another agent. No attempt starts later
  /// than the limit after the first one, or without a budget. Refusals are left to the transport.
  /// If the thread is interrupted, it throws the last error and keeps the interrupt status.
  public static <T> T during(Transport transport, Duration limit, Supplier<T> action) {
    ClientClock clock = transport.clock();
    RetryBudget budget = transport.retryBudget();
    long startNanos = clock.nanos();
    for (boolean isRetry = false; ; isRetry = true) {
      try {
        T result = action.get();
        if (isRetry) {
          budget.refund();
        }
        return result;
      } catch (ClientError e) {
        if (!e.isTransient()
            || e.isRefusal()
            || clock.since(startNanos).compareTo(limit) >= 0
            || !budget.tryTake()) {
          throw e;
        }
        try {
          clock.pause(pauseAfter(clock, QUICK_PAUSE, e));
        } catch (InterruptedException interrupt) {
          Thread.currentThread().interrupt();
          throw e;
        }
      }
    }
  }

  /// Returns the pause of a loop after a failure: the planned one [with jitter][#jittered], or
  /// longer if a [ClientError] has asked for that.
  public static Duration pauseAfter(ClientClock clock, Duration planned, Throwable failure) {
    Duration asked = failure instanceof ClientError error ? error.retryAfter() : Duration.ZERO;
    return jittered(clock, planned, Durations.min(asked, MAX_LOOP_PAUSE));
  }

  /// Returns the pause before a retry that no error has caused.
  public static Duration jittered(ClientClock clock, Duration planned) {
    return jittered(clock, planned, Duration.ZERO);
  }

  /// Returns from 75 to 125 % of a pause, or from 100 to 150 % of `Retry-After` if that is longer.
  /// Clients that have failed together then do not retry together.
  private static Duration jittered(ClientClock clock, Duration planned, Duration retryAfter) {
    double extra = clock.random() / 2;
    return Duration.ofMillis(
        (long) Math.max(planned.toMillis() * (0.75 + extra), retryAfter.toMillis() * (1 + extra)));
  }

  /// What a transport does after a failed attempt.
  public enum Next {
    SAME_AGENT,
    NEXT_AGENT,
    /// Wait, and then ask again.
    PAUSE,
    GIVE_UP
  }

  /// @param pause zero unless the decision is [Next#PAUSE]
  public record Step(Next next, Duration pause) {
    private Step(Next next) {
      this(next, Duration.ZERO);
    }
  }

  /// What is known about the agent that a call would try next.
  public enum Alternative {
    NONE,
    /// Its last call has failed.
    FAILING,
    WORKING
  }

  /// The retries of one call. It is repeated in two cases:
  ///
  /// - An agent has refused it because of load. The call waits for `Retry-After` and a random time,
  ///   and asks the same agent again, because all agents use the same servers.
  /// - An agent has failed, and the call has had no effect or is a read. It goes to the next agent.
  ///
  /// Both take a retry from the client's [RetryBudget], and wait while that is empty. Three retries
  /// are free: those of [vital][#markVital] calls, one after an agent that could not be reached,
  /// and one to a working agent. So any number of calls can leave a dead agent.
  ///
  /// Threading: confined to the thread of the call.
  public static final class Call {
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);

    /// The least time in which a further request is worth sending.
    private static final Duration MIN_ATTEMPT = Duration.ofMillis(200);

    private enum State {
      /// An attempt that the budget has not paid for is under way.
      FREE,
      PAID,
      PAUSED
    }

    private final ClientClock clock;
    private final long startNanos;
    private final Duration limit;
    private final Duration refusalLimit;
    private RetryBudget budget;
    private State state = State.FREE;

    /// Counted from the start; null before the first refusal.
    private @Nullable Duration refusalEnd;

    /// @param limit for the whole call
    /// @param refusalLimit for how long to wait out refusals, from the first one
    public Call(ClientClock clock, RetryBudget budget, Duration limit, Duration refusalLimit) {
      this.clock = clock;
      this.budget = budget;
      this.limit = limit;
      this.refusalLimit = refusalLimit;
      startNanos = clock.nanos();
      budget.countCall();
    }

    /// Starts a call whose attempts have their own timeouts. The last one may begin at the limit.
    public static Call waitingAtMost(ClientClock clock, RetryBudget budget, Duration limit) {
      return new Call(clock, budget, limit.plus(MIN_ATTEMPT), limit.plus(MIN_ATTEMPT));
    }

    /// The call keeps something alive or gives it up, so it needs no budget.
    public void markVital() {
      budget = RetryBudget.UNLIMITED;
    }

    /// Decides after a failed attempt, and again after each pause.
    ///
    /// @param isWrite whether the request must not take effect twice
    public Step step(ClientError error, boolean isWrite, Alternative other, long nowNanos) {
      Duration elapsed = Duration.ofNanos(nowNanos - startNanos);
      if (error.isRefusal() && !error.effect().equals("unknown")) {
        if (refusalEnd == null) {
          refusalEnd = Durations.min(limit, elapsed.plus(refusalLimit));
        }
        return state == State.PAUSED && budget.tryTake()
            ? attempt(Next.SAME_AGENT, State.PAID)
            : pause(error, refusalEnd.minus(elapsed));
      }
      boolean isUnsent = error.fault() == NetworkFault.UNREACHABLE;
      if (!error.isFaultOfAgent()
          || (isWrite && !error.hadNoEffect())
          || other == Alternative.NONE
          || elapsed.compareTo(limit) > 0) {
        return new Step(Next.GIVE_UP);
      } else if (isUnsent || other == Alternative.WORKING) {
        return attempt(Next.NEXT_AGENT, State.FREE);
      }
      return budget.tryTake()
          ? attempt(Next.NEXT_AGENT, State.PAID)
          : pause(error, limit.minus(elapsed));
    }

    /// Drives [#step] through its pauses, and returns its first other decision.
    public Next await(
        ClientError error, boolean isWrite, Supplier<Alternative> other, Runnable beforePause)
        throws InterruptedException {
      while (true) {
        Step step = step(error, isWrite, other.get(), clock.nanos());
        if (step.next() != Next.PAUSE) {
          return step.next();
        }
        beforePause.run();
        clock.pause(step.pause());
      }
    }

    /// Learns that the last attempt has succeeded.
    public void succeeded() {
      if (state == State.PAID) {
        budget.refund();
      }
    }

    private Step attempt(Next agent, State payment) {
      state = payment;
      return new Step(agent);
    }

    /// Gives up if the time does not suffice for a pause and another request.
    private Step pause(ClientError error, Duration left) {
      Duration longest = left.minus(MIN_ATTEMPT);
      if (longest.compareTo(error.isRefusal() ? error.retryAfter() : MIN_PAUSE) < 0) {
        return new Step(Next.GIVE_UP);
      }
      state = State.PAUSED;
      return new Step(
          Next.PAUSE, Durations.min(longest, jittered(clock, MIN_PAUSE, error.retryAfter())));
    }
  }

  /// Returns a pause that doubles with each further failure.
  ///
  /// @param failures in a row, from 1
  public static Duration doubling(Duration first, int failures, Duration max) {
    return Durations.min(max, first.multipliedBy(1L << Math.min(failures - 1, 30)));
  }

  /// The failures in a row of an endless loop: which to report, and how long to pause.
  ///
  /// Threading: confined to the thread of the loop.
  public static class Failures {
    private final ClientClock clock;
    private int count;
    private @Nullable String last;

    public Failures(ClientClock clock) {
      this.clock = clock;
    }

    /// Records a failure, and returns whether its text differs from that of the previous one.
    public boolean record(Object failure) {
      String previous = last;
      last = failure.toString();
      return !last.equals(previous);
    }

    /// Whether a failure was [recorded][#record] since the last [#reset].
    public boolean isFailing() {
      return last != null;
    }

    /// Returns the [pause][#pauseAfter] after a failure.
    ///
    /// @param plan gets the number of failures in a row, from 1
    public Duration next(Throwable failure, IntFunction<Duration> plan) {
      return pauseAfter(clock, plan.apply(++count), failure);
    }

    /// Learns of a success.
    public void reset() {
      count = 0;
      last = null;
    }
  }

  /// [Failures] whose pauses are [#doubling].
  ///
  /// Threading: confined to the thread of the loop.
  public static final class Backoff extends Failures {
    private final IntFunction<Duration> plan;

    public Backoff(ClientClock clock, Duration first, Duration max) {
      super(clock);
      plan = failures -> doubling(first, failures, max);
    }

    public Duration next(Throwable failure) {
      return next(failure, plan);
    }
  }
}

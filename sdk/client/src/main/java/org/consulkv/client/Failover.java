package org.consulkv.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.client.ConsulException.Kind;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.RetryBudget;

/// Selects the agent for a call: the same one until it fails, and then the next in the list.
///
/// A call is repeated in two cases:
///
/// - An agent has refused it because of load. The call waits for `Retry-After` and a random time,
///   and asks the same agent again, because all agents use the same servers.
/// - An agent has failed, and the call has had no effect or is a read. It goes to the next agent.
///
/// Both take a retry from the client's [RetryBudget], and wait while that is empty. Three retries
/// are free: those of [vital][#vital] calls, one after an agent that could not be reached, and one
/// to an agent whose last call has not failed. So any number of calls can leave a dead agent.
///
/// Threading: thread-safe; of several calls that see one failure, only the first moves on.
final class Failover {
  private static final Duration MIN_PAUSE = Duration.ofMillis(100);

  /// The least time in which a further request is worth sending.
  private static final Duration MIN_ATTEMPT = Duration.ofMillis(200);

  private final List<String> addresses;
  private final ClientClock clock;
  private final RetryBudget budget;
  private final boolean isVital;
  private final AtomicInteger current;

  /// The addresses of the agents whose last call has failed.
  private final Set<String> failing;

  /// @param clock ends a pause when the client is closed
  Failover(List<String> addresses, ClientClock clock, RetryBudget budget) {
    this.addresses = List.copyOf(addresses);
    this.clock = clock;
    this.budget = budget;
    isVital = false;
    current = new AtomicInteger();
    failing = ConcurrentHashMap.newKeySet();
  }

  private Failover(Failover base, List<String> addresses, AtomicInteger current, boolean isVital) {
    this.addresses = List.copyOf(addresses);
    this.current = current;
    this.isVital = isVital;
    clock = base.clock;
    budget = base.budget;
    failing = base.failing;
  }

  /// Returns a variant that makes its own choice among these agents.
  Failover among(List<String> others) {
    return new Failover(this, others, new AtomicInteger(), isVital);
  }

  /// Returns a variant for calls that keep something alive or give it up. They need no budget.
  Failover vital() {
    return new Failover(this, addresses, current, true);
  }

  /// Takes a retry from the budget, unless calls are vital. Returns false if there is none.
  boolean tryTakeRetry() {
    return isVital || budget.tryTake();
  }

  /// Returns a retry of [#tryTakeRetry] that has succeeded.
  void refundRetry() {
    if (!isVital) {
      budget.refund();
    }
  }

  RetryBudget budget() {
    return isVital ? RetryBudget.UNLIMITED : budget;
  }

  List<String> addresses() {
    return addresses;
  }

  String current() {
    return addresses.get(current.get());
  }

  /// Directs later calls to the next agent, if this is the address of the current one.
  void leave(Predicate<String> isAddress) {
    current.updateAndGet(
        agent -> isAddress.test(addresses.get(agent)) ? (agent + 1) % addresses.size() : agent);
  }

  /// Runs an action with each agent in turn, until it succeeds or must not be repeated.
  ///
  /// @param refusalLimit for how long to wait out refusals, from the first one
  <T> T call(Duration limit, Duration refusalLimit, Function<Attempt, T> action) {
    long startNanos = System.nanoTime();
    int first = current.get();
    List<ConsulException> failures = new ArrayList<>();
    Duration refusalEnd = null; // counted from the start
    Permit permit = Permit.FREE;
    budget.countCall();
    for (int tries = 0; ; tries++) {
      Attempt attempt = new Attempt(first, failures.size(), tries == 0, limit, startNanos);
      try {
        T result = action.apply(attempt);
        failing.remove(attempt.address());
        if (permit == Permit.PAID) {
          refundRetry();
        }
        return result;
      } catch (ConsulException e) {
        if (e.isThrottled()) {
          if (refusalEnd == null) {
            refusalEnd = refusalLimit.plusNanos(System.nanoTime() - startNanos);
          }
          Duration end = Collections.min(List.of(limit, refusalEnd));
          Duration pause = Backoff.jittered(MIN_PAUSE, e);
          permit = awaitPermit(() -> false, pause, e, Agents.rest(end, startNanos));
          if (permit != Permit.NONE) {
            continue;
          }
        }
        attempt.failed(e);
        if (!isFaultOfAgent(e)
            || (attempt.writing && e.kind() != Kind.UNREACHABLE && !e.isDeclaredHarmless())) {
          failures.forEach(e::addSuppressed);
          throw e;
        }
        failures.add(e);
        permit = permitForNextAgent(attempt, e);
        if (permit == Permit.NONE) {
          throw summarize(failures);
        }
      }
    }
  }

  /// Whether a call may be repeated, and whether the budget has paid for that.
  private enum Permit {
    NONE,
    FREE,
    PAID
  }

  private Permit permitForNextAgent(Attempt failed, ConsulException error) {
    if (failed.isLast() || failed.remaining().isNegative()) {
      return Permit.NONE;
    }
    String next = addresses.get((failed.agent + 1) % addresses.size());
    return awaitPermit(
        () -> error.kind() == Kind.UNREACHABLE || !failing.contains(next),
        Duration.ZERO,
        error,
        failed.remaining());
  }

  /// Pauses, and then again while the budget is empty. Returns `NONE` as soon as the time does not
  /// suffice for a pause and another request.
  private Permit awaitPermit(
      BooleanSupplier isFree, Duration firstPause, ConsulException error, Duration limit) {
    long startNanos = System.nanoTime();
    for (Duration pause = firstPause; ; pause = Backoff.jittered(MIN_PAUSE, error)) {
      if (!pause.isZero() && !paused(pause, Agents.rest(limit, startNanos))) {
        return Permit.NONE;
      } else if (isFree.getAsBoolean()) {
        return Permit.FREE;
      } else if (tryTakeRetry()) {
        return Permit.PAID;
      }
    }
  }

  private boolean paused(Duration pause, Duration remaining) {
    try {
      return pause.plus(MIN_ATTEMPT).compareTo(remaining) <= 0
          && !clock.await(new CompletableFuture<>(), pause);
    } catch (InterruptedException e) {
      throw ConsulException.interrupted("the pause before a retry", e);
    }
  }

  private static boolean isFaultOfAgent(ConsulException error) {
    return switch (error.kind()) {
      case UNREACHABLE, TIMEOUT, CONNECTION_LOST, UNSUPPORTED -> true;
      case SERVER_ERROR -> !error.isRefusedEverywhere() && !error.isOverload();
      case INTERRUPTED, DENIED, REFUSED, MALFORMED_RESPONSE, NO_INSTANCE -> false;
    };
  }

  /// Prefers the error of an agent that was reached, because `UNREACHABLE` means that none was.
  private static ConsulException summarize(List<ConsulException> failures) {
    ConsulException main =
        failures.stream()
            .filter(failure -> failure.kind() != Kind.UNREACHABLE)
            .findFirst()
            .orElse(failures.get(0));
    failures.stream().filter(failure -> !failure.equals(main)).forEach(main::addSuppressed);
    return main;
  }

  /// The part of a call that goes to one agent.
  ///
  /// Threading: confined to the thread of the call, except for [#failed].
  final class Attempt {
    private final int agent;
    private final int number;
    private final boolean isFirst;
    private final Duration limit;
    private final long startNanos;
    private boolean writing;

    private Attempt(int firstAgent, int number, boolean isFirst, Duration limit, long startNanos) {
      this.agent = (firstAgent + number) % addresses.size();
      this.number = number;
      this.isFirst = isFirst;
      this.limit = limit;
      this.startNanos = startNanos;
    }

    String address() {
      return addresses.get(agent);
    }

    boolean isFirst() {
      return isFirst;
    }

    /// Returns the time for a request that can be repeated. Half remains for the other agents, in
    /// case that this one hangs.
    Duration share() {
      return shareAfter(Duration.ZERO);
    }

    /// Like [#share], for a request that a healthy agent may hold for this time.
    Duration shareAfter(Duration wait) {
      Duration remaining = remaining();
      Duration spare = remaining.minus(wait);
      return isLast() || spare.isNegative() ? remaining : wait.plus(spare.dividedBy(2));
    }

    /// Forbids further attempts unless this one is known to have had no effect, and returns all the
    /// remaining time.
    Duration beginWrite() {
      writing = true;
      return remaining();
    }

    /// Directs later calls to the next agent if this one has caused the error.
    void failed(ConsulException error) {
      if (isFaultOfAgent(error)) {
        failing.add(address());
        current.compareAndSet(agent, (agent + 1) % addresses.size());
      }
    }

    private boolean isLast() {
      return number == addresses.size() - 1;
    }

    private Duration remaining() {
      return limit.minusNanos(System.nanoTime() - startNanos);
    }
  }
}

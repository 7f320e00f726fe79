package org.consulkv.protocol.agents;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.NetworkFault;
import org.consulkv.protocol.http.RetryBudget;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.protocol.retry.Retries.Alternative;
import org.consulkv.protocol.retry.Retries.Next;

/// Selects the agent for a call: the same one until it fails, and then the next in the list.
/// [Retries.Call] decides whether a call is repeated.
///
/// Threading: thread-safe; of several calls that see one failure, only the first moves on.
///
/// @param clock ends a pause when the client is closed
/// @param position that of the current agent in the addresses
/// @param failing the addresses of the agents whose last call has failed
record Failover(
    List<String> addresses,
    ClientClock clock,
    RetryBudget budget,
    boolean isVital,
    AtomicInteger position,
    Set<String> failing) {
  Failover(List<String> addresses, ClientClock clock, RetryBudget budget) {
    this(addresses, clock, budget, false, new AtomicInteger(), ConcurrentHashMap.newKeySet());
  }

  /// Returns a variant that makes its own choice among these agents.
  Failover among(List<String> others) {
    return new Failover(others, clock, budget, isVital, new AtomicInteger(), failing);
  }

  /// Returns a variant for calls that keep something alive or give it up. They need no budget.
  Failover vital() {
    return new Failover(addresses, clock, budget, true, position, failing);
  }

  RetryBudget retryBudget() {
    return isVital ? RetryBudget.UNLIMITED : budget;
  }

  String current() {
    return addresses.get(position.get());
  }

  /// Directs later calls to the next agent, if this is the address of the current one.
  void leave(String address) {
    position.updateAndGet(
        agent -> address.equals(addresses.get(agent)) ? (agent + 1) % addresses.size() : agent);
  }

  /// Runs an action with each agent in turn, until it succeeds or must not be repeated.
  ///
  /// @param refusalLimit for how long to wait out refusals, from the first one
  <T> T call(Duration limit, Duration refusalLimit, Function<Attempt, T> action) {
    long startNanos = System.nanoTime();
    int first = position.get();
    List<ClientError> failures = new ArrayList<>();
    var retries = new Retries.Call(clock, budget, limit, refusalLimit);
    if (isVital) {
      retries.markVital();
    }
    for (int tries = 0; ; tries++) {
      Attempt attempt = new Attempt(first, failures.size(), tries == 0, limit, startNanos);
      try {
        T result = action.apply(attempt);
        failing.remove(attempt.address());
        retries.succeeded();
        return result;
      } catch (ClientError e) {
        attempt.failed(e);
        Next next = await(retries, attempt, e);
        if (next == Next.NEXT_AGENT) {
          failures.add(e);
        } else if (next == Next.GIVE_UP) {
          if (e.isFaultOfAgent() && (!attempt.writing || e.hadNoEffect())) {
            failures.add(e);
            throw summarize(failures);
          }
          failures.forEach(e::addSuppressed);
          throw e;
        }
      }
    }
  }

  private static Next await(Retries.Call retries, Attempt failed, ClientError error) {
    try {
      return retries.await(error, failed.writing, failed::alternative, () -> {});
    } catch (InterruptedException e) {
      throw ClientError.interrupted("the pause before a retry", e);
    }
  }

  /// Prefers the error of an agent that was reached, because `UNREACHABLE` means that none was.
  private static ClientError summarize(List<ClientError> failures) {
    ClientError main =
        failures.stream()
            .filter(failure -> failure.fault() != NetworkFault.UNREACHABLE)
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
    void failed(ClientError error) {
      if (error.isFaultOfAgent()) {
        failing.add(address());
        position.compareAndSet(agent, (agent + 1) % addresses.size());
      }
    }

    private Alternative alternative() {
      if (isLast()) {
        return Alternative.NONE;
      }
      String next = addresses.get((agent + 1) % addresses.size());
      return failing.contains(next) ? Alternative.FAILING : Alternative.WORKING;
    }

    private boolean isLast() {
      return number == addresses.size() - 1;
    }

    private Duration remaining() {
      return Durations.rest(limit, startNanos);
    }
  }
}

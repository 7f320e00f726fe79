package org.consulkv.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.consulkv.client.ConsulException.Kind;

/// Selects the agent for a call: the same one until it fails, and then the next in the list.
///
/// Threading: thread-safe; of several calls that see one failure, only the first moves on.
final class Failover {
  private final List<String> addresses;
  private final AtomicInteger current = new AtomicInteger();

  Failover(List<String> addresses) {
    this.addresses = List.copyOf(addresses);
  }

  List<String> addresses() {
    return addresses;
  }

  String current() {
    return addresses.get(current.get());
  }

  /// Runs an action at most once for each agent, until it succeeds or must not be repeated.
  <T> T call(Duration limit, Function<Attempt, T> action) {
    long startNanos = System.nanoTime();
    int first = current.get();
    List<ConsulException> failures = new ArrayList<>();
    while (true) {
      Attempt attempt = new Attempt(first, failures.size(), limit, startNanos);
      try {
        return action.apply(attempt);
      } catch (ConsulException e) {
        attempt.failed(e);
        if (!isFaultOfAgent(e) || (attempt.writing && e.kind() != Kind.UNREACHABLE)) {
          failures.forEach(e::addSuppressed);
          throw e;
        }
        failures.add(e);
        if (attempt.isLast() || attempt.remaining().isNegative()) {
          throw summarize(failures);
        }
      }
    }
  }

  private static boolean isFaultOfAgent(ConsulException error) {
    return switch (error.kind()) {
      case UNREACHABLE, TIMEOUT, CONNECTION_LOST, SERVER_ERROR, UNSUPPORTED -> true;
      case INTERRUPTED, DENIED, REFUSED, MALFORMED_RESPONSE -> false;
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
    private final Duration limit;
    private final long startNanos;
    private boolean writing;

    private Attempt(int firstAgent, int number, Duration limit, long startNanos) {
      this.agent = (firstAgent + number) % addresses.size();
      this.number = number;
      this.limit = limit;
      this.startNanos = startNanos;
    }

    String address() {
      return addresses.get(agent);
    }

    boolean isFirst() {
      return number == 0;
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

    /// Forbids further attempts unless connecting fails, and returns all the remaining time.
    Duration beginWrite() {
      writing = true;
      return remaining();
    }

    /// Directs later calls to the next agent if this one has caused the error.
    void failed(ConsulException error) {
      if (isFaultOfAgent(error)) {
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

package org.consulkv.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.client.ConsulException.Kind;

/// Selects the agent for a call: the same one until it fails, and then the next in the list.
///
/// Threading: thread-safe; of several calls that see one failure, only the first moves on.
final class Failover {
  private static final long MAX_JITTER_MILLIS = 200;

  private final List<String> addresses;
  private final CountDownLatch closed;
  private final AtomicInteger current = new AtomicInteger();

  /// @param closed ends a pause when the client is closed
  Failover(List<String> addresses, CountDownLatch closed) {
    this.closed = closed;
    this.addresses = List.copyOf(addresses);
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

  /// Runs an action with each agent in turn, until it succeeds or must not be repeated. After
  /// status 429 it waits and asks the same agent again: that request had no effect, even if it is a
  /// write.
  <T> T call(Duration limit, Function<Attempt, T> action) {
    long startNanos = System.nanoTime();
    int first = current.get();
    List<ConsulException> failures = new ArrayList<>();
    for (int tries = 0; ; tries++) {
      Attempt attempt = new Attempt(first, failures.size(), tries == 0, limit, startNanos);
      try {
        return action.apply(attempt);
      } catch (ConsulException e) {
        if (e.isThrottled() && awaitRetry(e, attempt.remaining())) {
          continue;
        }
        attempt.failed(e);
        if (!isFaultOfAgent(e)
            || (attempt.writing && e.kind() != Kind.UNREACHABLE && !e.isDeclaredHarmless())) {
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

  /// Returns false at once if the time does not suffice for the pause and another request.
  private boolean awaitRetry(ConsulException refusal, Duration remaining) {
    long pauseMillis =
        Math.max(0, refusal.retryAfter().toMillis())
            + ThreadLocalRandom.current().nextLong(MAX_JITTER_MILLIS / 4, MAX_JITTER_MILLIS);
    if (remaining.minusMillis(pauseMillis + MAX_JITTER_MILLIS).isNegative()) {
      return false;
    }
    try {
      return !closed.await(pauseMillis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw ConsulException.interrupted("the pause after status 429", e);
    }
  }

  private static boolean isFaultOfAgent(ConsulException error) {
    return switch (error.kind()) {
      case UNREACHABLE, TIMEOUT, CONNECTION_LOST, UNSUPPORTED -> true;
      case SERVER_ERROR -> !error.isRefusedEverywhere();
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

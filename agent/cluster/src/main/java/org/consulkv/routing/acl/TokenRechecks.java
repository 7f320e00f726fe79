package org.consulkv.routing.acl;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.routing.router.Router;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the servers about the tokens of a cache twice in each `acl.token_ttl`, whether or not they
/// are used. A cache that answers during an outage needs this: a token that it first checks at its
/// next use may have been deleted long before the servers failed.
///
/// The calls of a round are spread over an eighth of that time. None waits for another one, so an
/// unreachable datacenter delays only its own tokens.
///
/// Threading: thread-safe.
///
/// @param <K> identifies a token
public final class TokenRechecks<K> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final Router router;
  private final Duration period;
  private final Supplier<List<K>> due;
  private final Function<K, CompletableFuture<?>> check;
  private final Set<K> running = ConcurrentHashMap.newKeySet();
  private final PeriodicTask rounds;

  /// @param due returns the tokens of a round
  /// @param check asks about one, and applies the answer to the cache
  public TokenRechecks(
      Router router, Duration ttl, Supplier<List<K>> due, Function<K, CompletableFuture<?>> check) {
    this.router = router;
    this.due = due;
    this.check = check;
    Duration shortest = RemoteTokens.SHORTEST_TTL;
    period = Durations.divide(ttl.compareTo(shortest) < 0 ? shortest : ttl, 2);
    rounds = PeriodicTask.every("token_recheck", router.timers(), period, this::round);
  }

  public void start() {
    rounds.startAfter(period);
  }

  private void round() {
    List<K> tokens = due.get();
    Duration step = Durations.divide(period, 4L * Math.max(1, tokens.size()));
    for (int i = 0; i < tokens.size(); i++) {
      K token = tokens.get(i);
      router.timers().after(Durations.multiply(step, i), () -> checkIfInReach(token));
    }
  }

  private void checkIfInReach(K token) {
    if (rounds.isStarted() && router.serversInReach() && running.add(token)) {
      AsyncErrors.whenDone(
          AsyncErrors.attempt(() -> check.apply(token).thenRun(() -> {})),
          (_, failure) -> {
            running.remove(token);
            if (failure != null) {
              LOG.debug("failed to confirm a cached token", AsyncErrors.cause(failure));
            }
          });
    }
  }

  @Override
  public void close() {
    rounds.close();
  }
}

package org.consulkv.server.engine.load;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.consulkv.limits.rate.TokenBucket;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.acl.Token;
import org.consulkv.state.acl.TokenLimit;
import org.consulkv.state.kv.Key;
import org.jspecify.annotations.Nullable;

/// Enforces the [TokenLimit]s of the state on one server. A token can use the requests of one
/// second at once.
///
/// [Essential][org.consulkv.server.engine.operation.Operation#isEssential] operations use none of
/// that rate, because other requests of the token would starve them. They are free as long as they
/// write nothing. Their log entries count against a reserve, which fills at the same rate. So no
/// token writes more than twice its rate, apart from [the renewals that its keys
/// need][#admitRenewal].
///
/// Threading: thread-safe. Only the requests of a limited token take a lock, that of its bucket.
public final class TokenLimiter {
  /// The reserve holds the rate of so many seconds: the checks of a token often change together.
  private static final int RESERVE_SECONDS = 10;

  private static final int FREE_RENEWALS_PER_TTL = 4;

  /// The caller chooses the TTL and the number of its keys, so neither may lift the limit.
  private static final long MIN_RENEWAL_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  /// All free renewals of a token, as a multiple of its rate.
  private static final int RENEWALS_FACTOR = 10;

  /// The log entry of a renewal contains the key, which could otherwise carry any payload.
  private static final int MAX_FREE_KEY_BYTES = 1024;

  private static final long MAX_RENEWAL_WAIT_NANOS = Duration.ofSeconds(2).toNanos();

  private final Supplier<Snapshot> state;
  private final Clock clock;
  private volatile Buckets buckets = new Buckets("", Map.of());

  /// @param version that of the table of limits
  private record Buckets(Object version, Map<AclId, Bucket> byToken) {}

  /// Threading: guarded by its own lock.
  private final class Bucket {
    private final TokenLimit limit;
    private final TokenBucket requests;
    private final TokenBucket reserve;
    private final TokenBucket renewals;

    /// When the next renewal of each key is free.
    private final Map<Key, Long> renewalsDueNanos = new HashMap<>();

    private int sizeAfterCleaning;

    Bucket(TokenLimit limit) {
      this.limit = limit;
      int rate = limit.rate();
      int renewalRate = times(rate, RENEWALS_FACTOR);
      requests = new TokenBucket(rate, rate, clock.nanos());
      reserve = new TokenBucket(rate, times(rate, RESERVE_SECONDS), clock.nanos());
      renewals = new TokenBucket(renewalRate, times(renewalRate, RESERVE_SECONDS), clock.nanos());
    }

    private static int times(int rate, int factor) {
      return Math.clamp((long) rate * factor, 0, Integer.MAX_VALUE);
    }

    synchronized boolean tryRequest() {
      return requests.tryTake(clock.nanos());
    }

    /// Returns how long the write has to wait.
    synchronized long takeReserve(long maxWaitNanos) {
      long now = clock.nanos();
      if (reserve.waitNanos(now) > maxWaitNanos) {
        throw refusal();
      }
      return reserve.takeNanos(now);
    }

    synchronized boolean tryFreeRenewal(Key key, Duration ttl) {
      long now = clock.nanos();
      if (renewalsDueNanos.size() > 2 * sizeAfterCleaning) {
        renewalsDueNanos.values().removeIf(due -> due - now <= 0);
        sizeAfterCleaning = renewalsDueNanos.size();
      }
      if (ttl.isZero()
          || key.encoded().length() > MAX_FREE_KEY_BYTES
          || renewalsDueNanos.getOrDefault(key, now) - now > 0
          || !renewals.tryTake(now)) {
        return false;
      }
      renewalsDueNanos.put(
          key, now + Math.max(MIN_RENEWAL_INTERVAL_NANOS, ttl.toNanos() / FREE_RENEWALS_PER_TTL));
      return true;
    }

    ApiException refusal() {
      return new ApiException(
          ErrorKind.TOO_MANY_REQUESTS,
          "rate limit exceeded: an operator has limited the token "
              + limit.accessor()
              + " to "
              + limit.rate()
              + " requests per second");
    }
  }

  public TokenLimiter(Supplier<Snapshot> state, Clock clock) {
    this.state = state;
    this.clock = clock;
  }

  /// Counts a request against the limit of its token, if that has one.
  ///
  /// @throws ApiException if the request exceeds the limit
  public void admit(Caller caller) {
    Bucket bucket = bucketOf(caller);
    if (bucket != null && !bucket.tryRequest()) {
      throw bucket.refusal();
    }
  }

  /// As [#admit], for a part of a request that can be left out.
  public boolean tryAdmit(Caller caller) {
    Bucket bucket = bucketOf(caller);
    return bucket == null || bucket.tryRequest();
  }

  /// Counts a log entry of an essential operation against the reserve of its token.
  ///
  /// @throws ApiException if the reserve is used up
  public void admitEssentialWrite(Caller caller) {
    Bucket bucket = bucketOf(caller);
    if (bucket != null) {
      long _ = bucket.takeReserve(0);
    }
  }

  /// Counts the renewal of a key, which is a log entry. A few in each TTL are free, up to a
  /// multiple of the token's rate, so that its keys outlast a limit. Further ones use the reserve.
  ///
  /// @param ttl that of the stored key; zero if it has none
  /// @return how long the renewal has to wait for the reserve
  /// @throws ApiException if it would have to wait too long
  public Duration admitRenewal(Caller caller, Key key, Duration ttl) {
    Bucket bucket = bucketOf(caller);
    return bucket == null || bucket.tryFreeRenewal(key, ttl)
        ? Duration.ZERO
        : Duration.ofNanos(bucket.takeReserve(MAX_RENEWAL_WAIT_NANOS));
  }

  private @Nullable Bucket bucketOf(Caller caller) {
    Token token = caller.token().token().orElse(null);
    if (token == null) {
      return null;
    }
    Buckets known = buckets;
    return (isCurrent(known) ? known : update()).byToken.get(token.accessor());
  }

  @SuppressWarnings("ReferenceEquality") // a version is an object that is replaced by changes
  private boolean isCurrent(Buckets known) {
    return known.version == state.get().version(AclTables.TOKEN_LIMITS);
  }

  /// Keeps the buckets of unchanged limits, so that a change for one token refills no other.
  private synchronized Buckets update() {
    if (!isCurrent(buckets)) {
      Snapshot now = state.get();
      Map<AclId, Bucket> next = new HashMap<>();
      for (TokenLimit limit : now.rows(AclTables.TOKEN_LIMITS).toList()) {
        Bucket old = buckets.byToken.get(limit.accessor());
        next.put(
            limit.accessor(),
            old != null && old.limit.rate() == limit.rate() ? old : new Bucket(limit));
      }
      buckets = new Buckets(now.version(AclTables.TOKEN_LIMITS), next);
    }
    return buckets;
  }
}

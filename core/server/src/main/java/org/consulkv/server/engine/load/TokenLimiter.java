package org.consulkv.server.engine.load;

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

/// Enforces the [TokenLimit]s of the state on one server. A token can use the requests of one
/// second at once.
///
/// Threading: thread-safe. Only the requests of a limited token take a lock, that of its bucket.
public final class TokenLimiter {
  private final Supplier<Snapshot> state;
  private final Clock clock;
  private volatile Buckets buckets = new Buckets("", Map.of());

  /// @param version that of the table of limits
  private record Buckets(Object version, Map<AclId, Bucket> byToken) {}

  private record Bucket(int rate, TokenBucket requests) {
    synchronized boolean tryTake(Clock clock) {
      return requests.tryTake(clock.nanos());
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
    Token token = caller.token().token().orElse(null);
    if (token == null) {
      return;
    }
    Buckets known = buckets;
    Bucket bucket = (isCurrent(known) ? known : update()).byToken.get(token.accessor());
    if (bucket != null && !bucket.tryTake(clock)) {
      throw new ApiException(
          ErrorKind.TOO_MANY_REQUESTS,
          "rate limit exceeded: an operator has limited the token "
              + token.accessor()
              + " to "
              + bucket.rate
              + " requests per second");
    }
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
        int rate = limit.rate();
        next.put(
            limit.accessor(),
            old != null && old.rate == rate
                ? old
                : new Bucket(rate, new TokenBucket(rate, rate, clock.nanos())));
      }
      buckets = new Buckets(now.version(AclTables.TOKEN_LIMITS), next);
    }
    return buckets;
  }
}

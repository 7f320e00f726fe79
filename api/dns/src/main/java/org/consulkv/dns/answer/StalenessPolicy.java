package org.consulkv.dns.answer;

import java.time.Duration;
import org.consulkv.cache.view.Demand;
import org.consulkv.cache.view.Demand.Level;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.server.engine.log.QueryOptions;

/// Translates `allow_stale`, `max_stale`, `use_cache` and `cache_max_age` for the gateway and the
/// cache, which apply them.
public final class StalenessPolicy {
  /// Leaves time for the stale answer before a resolver repeats its query.
  private static final Duration TIMEOUT = Duration.ofMillis(800);

  private StalenessPolicy() {}

  private static Duration maxAge(DnsConfig config) {
    Duration cached = config.cacheMaxAge();
    return cached.isPositive() && cached.compareTo(config.maxStale()) < 0
        ? cached
        : config.maxStale();
  }

  static Demand ofService(DnsConfig config) {
    Level stale = config.useCache() ? Level.CACHED : Level.FOLLOWED;
    Level level = config.allowStale() ? stale : Level.LINEARIZABLE;
    return new Demand(level, maxAge(config), true, TIMEOUT).forDns();
  }

  /// A server answers each time, so `cache_max_age` limits only stale answers.
  static Demand ofLookup(DnsConfig config) {
    Level level = config.allowStale() ? Level.STALE : Level.LINEARIZABLE;
    return new Demand(
        level, config.maxStale(), Duration.ZERO, maxAge(config), false, TIMEOUT, true);
  }

  /// As [#ofLookup], but a result is reused for a time, unless only the leader may answer.
  static Demand ofSharedLookup(DnsConfig config, Duration reuse) {
    Duration maxAge = maxAge(config);
    Duration fresh = reuse.compareTo(maxAge) < 0 ? reuse : maxAge;
    return config.allowStale()
        ? new Demand(Level.CACHED, config.maxStale(), fresh, maxAge, false, TIMEOUT, true)
        : ofLookup(config);
  }

  /// The list of datacenters cannot be followed.
  static Demand ofDatacenters(Duration maxAge) {
    return new Demand(Level.CACHED, QueryOptions.ANY_AGE, maxAge, maxAge, false, TIMEOUT, true);
  }

  public static QueryOptions options(DnsConfig config) {
    if (!config.allowStale()) {
      return QueryOptions.DEFAULT;
    }
    return config.allowsAnyAge()
        ? QueryOptions.STALE
        : QueryOptions.STALE.staleForAtMost(config.maxStale());
  }
}

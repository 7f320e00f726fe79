package org.consulkv.dns.forward;

import java.time.Duration;
import org.consulkv.config.DnsConfig;
import org.consulkv.node.cache.Demand;
import org.consulkv.server.engine.log.QueryOptions;

/// Translates `allow_stale` and `max_stale`.
public final class StalenessPolicy {
  private StalenessPolicy() {}

  /// Whether stale answers are allowed, and `max_stale` does not restrict them.
  static boolean allowsAnyAge(DnsConfig config) {
    return config.allowStale() && config.maxStale().compareTo(DnsConfig.DEFAULT.maxStale()) >= 0;
  }

  /// The age up to which a client agent may give a last known answer, if it may give stale ones.
  static Duration maxAge(DnsConfig config) {
    Duration cached = config.cacheMaxAge();
    return cached.isPositive() && cached.compareTo(config.maxStale()) < 0
        ? cached
        : config.maxStale();
  }

  /// How recent the view of a service must be.
  static Demand demand(DnsConfig config) {
    Demand.Level stale = config.useCache() ? Demand.Level.CACHED : Demand.Level.FOLLOWED;
    return new Demand(
            config.allowStale() ? stale : Demand.Level.LINEARIZABLE,
            maxAge(config),
            true,
            Duration.ofMillis(800))
        .forDns();
  }

  public static QueryOptions options(DnsConfig config) {
    return allowsAnyAge(config)
        ? QueryOptions.STALE
        : config.allowStale()
            ? QueryOptions.STALE.staleForAtMost(config.maxStale())
            : QueryOptions.DEFAULT;
  }
}

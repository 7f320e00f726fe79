package org.consulkv.cache.view;

import java.time.Duration;
import org.consulkv.cache.view.Demand.Level;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.security.AclConfig;
import org.consulkv.server.engine.log.QueryOptions;

/// Decides whether a view may answer a reader without a server. All limits of age are applied here:
/// those of the request arrive in its [Demand], and those of the configuration in this record.
///
/// @param maxAge from `last_known`; zero if only readers that ask for cached answers get any in an
///   outage
/// @param maxAuthorizedAge the limit for all readers in an outage, from `acl.down_policy`
/// @param tokenTtl how long a result that is not followed is used while servers could check its
///   token again
public record CachePolicy(Duration maxAge, Duration maxAuthorizedAge, Duration tokenTtl) {
  /// How long the loss of a server or its leader may remain unnoticed: the time after which a
  /// server counts as leaderless, and the heartbeats of connections.
  static final Duration DETECTION = Duration.ofSeconds(5);

  /// As in Consul; long enough for a weekend without servers.
  private static final Duration UNREAD = Duration.ofDays(3);

  public static CachePolicy of(AgentConfig config) {
    AclConfig acl = config.acl();
    Duration tokenTtl = acl.enabled() ? acl.tokenTtl() : QueryOptions.ANY_AGE;
    return new CachePolicy(
        config.lastKnown().enabled() ? config.lastKnown().maxAge() : Duration.ZERO,
        acl.downPolicy().equals("deny") ? tokenTtl : QueryOptions.ANY_AGE,
        tokenTtl);
  }

  /// Whether a view that is being followed answers at once.
  boolean acceptsFollowed(Demand demand) {
    return (demand.level() == Level.FOLLOWED || demand.level() == Level.CACHED)
        && demand.maxStale().compareTo(DETECTION) >= 0;
  }

  /// Whether a result that cannot be followed answers at once.
  boolean acceptsFetched(Demand demand, Duration age) {
    return demand.level() == Level.CACHED
        && age.compareTo(demand.maxAge()) <= 0
        && age.compareTo(tokenTtl) <= 0;
  }

  /// Whether a reader accepts a stale view of this age, if the down policy permits it.
  boolean acceptsInOutage(Demand demand, Duration age) {
    return demand.level() != Level.LINEARIZABLE
        && age.compareTo(demand.maxAgeInOutage()) <= 0
        && (demand.level() == Level.CACHED || age.compareTo(maxAge) < 0);
  }

  boolean authorizes(Duration age) {
    return age.compareTo(maxAuthorizedAge) <= 0;
  }

  /// Whether a view that has not been read for this long is removed.
  boolean expires(Duration unread) {
    return unread.compareTo(UNREAD) > 0 && unread.compareTo(maxAge) > 0;
  }
}

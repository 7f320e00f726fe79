package org.consulkv.node.view;

import java.time.Duration;
import org.consulkv.config.AclConfig;
import org.consulkv.server.engine.log.QueryOptions;

/// Limits the age of the answers that an agent gives while no server is in reach.
///
/// @param maxAge zero if only readers that ask for cached answers get any
/// @param maxAuthorizedAge the limit for all readers that follows from `acl.down_policy`
public record LastKnownPolicy(Duration maxAge, Duration maxAuthorizedAge) {
  public static LastKnownPolicy of(Duration maxAge, AclConfig acl) {
    boolean denies = acl.enabled() && acl.downPolicy().equals("deny");
    return new LastKnownPolicy(maxAge, denies ? acl.tokenTtl() : QueryOptions.ANY_AGE);
  }

  /// Whether a reader accepts an answer of this age, if the down policy permits it.
  boolean accepts(Demand demand, Duration age) {
    return switch (demand.level()) {
      case LINEARIZABLE -> false;
      case STALE, FOLLOWED -> age.compareTo(maxAge) < 0 && age.compareTo(demand.maxStale()) <= 0;
      case CACHED -> age.compareTo(demand.maxStale()) <= 0;
    };
  }

  boolean authorizes(Duration age) {
    return age.compareTo(maxAuthorizedAge) <= 0;
  }
}

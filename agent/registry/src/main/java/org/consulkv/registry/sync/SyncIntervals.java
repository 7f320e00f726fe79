package org.consulkv.registry.sync;

import java.time.Duration;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.discovery.removal.OutageGrace;

/// When to sync. As in Consul, a full sync runs once a minute, and less often in large clusters,
/// which keeps the load of the servers constant.
///
/// @param interval between full syncs, in a cluster of up to [#SMALL_CLUSTER] nodes
/// @param retry after a failed round
/// @param leaderRetry after a round that failed because there was no leader; also the limit for the
///   first retry after a server was discovered, in a cluster of up to 1,000 nodes
public record SyncIntervals(Duration interval, Duration retry, Duration leaderRetry) {
  public static final SyncIntervals DEFAULT =
      new SyncIntervals(Duration.ofSeconds(60), Duration.ofSeconds(15), Duration.ofSeconds(3));

  private static final int SMALL_CLUSTER = 128;

  /// Agents that failed together retry at a rate of about 300 per second at most.
  private static final Duration SPREAD_PER_NODE = OutageGrace.SPREAD_PER_MEMBER;

  /// Returns the time to the next full sync: the interval, plus one interval for each doubling of
  /// the cluster beyond [#SMALL_CLUSTER], plus a random part of up to the same length.
  Duration untilNextFullSync(int nodes, RandomSource randomSource) {
    int doublings = 0;
    for (long size = SMALL_CLUSTER; size < nodes; size *= 2) {
      doublings++;
    }
    Duration scaled = Durations.multiply(interval, 1 + doublings);
    return scaled.plus(upTo(scaled, randomSource));
  }

  Duration untilRetry(boolean leaderless, int nodes, RandomSource randomSource) {
    Duration pause = leaderless ? leaderRetry : retry;
    return pause.plus(spread(pause, nodes, randomSource));
  }

  /// Spreads the agents' retries after a server was discovered.
  Duration untilServerSync(int nodes, RandomSource randomSource) {
    return spread(leaderRetry, nodes, randomSource);
  }

  private static Duration spread(Duration minLimit, int nodes, RandomSource randomSource) {
    Duration limit = Durations.multiply(SPREAD_PER_NODE, nodes);
    return upTo(limit.compareTo(minLimit) > 0 ? limit : minLimit, randomSource);
  }

  private static Duration upTo(Duration limit, RandomSource randomSource) {
    return Duration.ofNanos(randomSource.below(limit.toNanos() + 1));
  }
}

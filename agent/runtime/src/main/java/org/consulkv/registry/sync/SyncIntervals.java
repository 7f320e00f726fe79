package org.consulkv.registry.sync;

import java.time.Duration;
import java.util.function.IntSupplier;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.server.discovery.removal.OutageGrace;

/// When to sync. As in Consul, a full sync runs once a minute, and less often in large clusters,
/// which keeps the load of the servers constant.
///
/// @param interval between full syncs, in a cluster of up to [#SMALL_CLUSTER] nodes
/// @param retry the longest pause after a failure, in a cluster of up to 500 nodes
public record SyncIntervals(Duration interval, Duration retry) {
  public static final SyncIntervals DEFAULT =
      new SyncIntervals(Duration.ofSeconds(60), Duration.ofSeconds(3));

  /// Lets an agent with many refused items retry about 20 of them per second.
  private static final Duration PER_REFUSED_ITEM = Duration.ofMillis(50);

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

  /// Returns the pauses after failures, for every loop of an agent that carries the results of
  /// checks. They are short in a small cluster, so that the catalog is correct a few seconds after
  /// an outage, and spread in a large one, so that its agents do not overload a returning leader.
  ///
  /// @param nodes returns the size of the cluster
  public Backoff backoff(IntSupplier nodes, RandomSource randomSource) {
    Backoff least = Backoff.doubling(Durations.divide(retry, 8), Durations.divide(retry, 2));
    return failures -> {
      Duration pause = least.pause(failures);
      return pause.plus(spread(pause, nodes.getAsInt(), randomSource));
    };
  }

  /// Returns the time until refused items are written again. A missing permission may last for
  /// months, and on all agents, so a large cluster spreads these retries further.
  Duration untilRefusedRetry(int items, int nodes, RandomSource randomSource) {
    return retry
        .plus(Durations.multiply(PER_REFUSED_ITEM, items))
        .plus(spread(Durations.divide(retry, 2), 4 * nodes, randomSource));
  }

  private static Duration spread(Duration minLimit, int nodes, RandomSource randomSource) {
    Duration limit = Durations.multiply(SPREAD_PER_NODE, nodes);
    return upTo(limit.compareTo(minLimit) > 0 ? limit : minLimit, randomSource);
  }

  private static Duration upTo(Duration limit, RandomSource randomSource) {
    return Duration.ofNanos(randomSource.below(limit.toNanos() + 1));
  }
}

package org.consulkv.node.cache;

import org.consulkv.node.metrics.CounterMetric;
import org.consulkv.node.metrics.Metrics;
import org.consulkv.node.metrics.Metrics.Counter;

/// The counters of an [AgentCache].
///
/// @param expired answers that were removed because they had not been read for a long time
public record CacheCounters(Counter fetched, Counter failed, Counter expired) {
  public static CacheCounters of(Metrics metrics) {
    return new CacheCounters(
        metrics.counter(CounterMetric.CACHE_FETCH_SUCCESS),
        metrics.counter(CounterMetric.CACHE_FETCH_ERROR),
        metrics.counter(CounterMetric.CACHE_EVICT_EXPIRED));
  }
}

package org.consulkv.node.cache;

import org.consulkv.node.metrics.Metrics;
import org.consulkv.node.metrics.Metrics.Counter;

/// The counters of an [AgentCache].
///
/// @param expired answers that were removed because they had not been read for a long time
public record CacheCounters(Counter fetched, Counter failed, Counter expired) {
  public static CacheCounters of(Metrics metrics) {
    return new CacheCounters(
        metrics.counter("cache.fetch_success"),
        metrics.counter("cache.fetch_error"),
        metrics.counter("cache.evict_expired"));
  }

  /// Counts nothing.
  public static CacheCounters none() {
    return new CacheCounters(_ -> {}, _ -> {}, _ -> {});
  }
}

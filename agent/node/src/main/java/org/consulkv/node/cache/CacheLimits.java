package org.consulkv.node.cache;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.consulkv.config.CacheConfig;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.rate.TokenBucket;

/// The limits of a cache.
///
/// @param entries the maximum number of answers; those that were not read for the longest time are
///   removed first
/// @param bytes the maximum size of all answers and keys
/// @param unread how long an answer stays cached after it was last read
/// @param fetches how often one answer may be fetched
public record CacheLimits(int entries, LongSupplier bytes, Duration unread, CacheConfig fetches) {
  /// As in Consul; long enough for a weekend without servers.
  private static final Duration UNREAD = Duration.ofDays(3);

  /// @param share the part of the heap that the cache may use
  public static CacheLimits of(CacheConfig fetches, HeapShare share) {
    return new CacheLimits(4096, share::bytes, UNREAD, fetches);
  }

  /// One token for each fetch of one answer.
  public TokenBucket rate(long nowNanos) {
    return new TokenBucket(fetches.fetchRate(), fetches.fetchBurst(), nowNanos);
  }
}

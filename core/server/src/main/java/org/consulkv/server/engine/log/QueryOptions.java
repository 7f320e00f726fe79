package org.consulkv.server.engine.log;

import java.time.Duration;

/// How recent the state must be for a query, and how long the query waits for a change.
///
/// @param maxStale a stale query becomes a default one if the last contact with the leader is older
/// @param minIndex a stale query becomes a default one if the state has not reached this index
/// @param maxLeaderless for how long there may have been no leader if the present state is returned
///   without one; negative if it must not be
/// @param index the index that the caller has seen
/// @param waitNanos how long to wait for a greater index; 0 for a query that does not block
/// @param queryBytes the estimated memory of the query, which counts while it waits
public record QueryOptions(
    Consistency consistency,
    Duration maxStale,
    long minIndex,
    Duration maxLeaderless,
    long index,
    long waitNanos,
    long queryBytes) {
  public static final Duration ANY_AGE = Duration.ofNanos(Long.MAX_VALUE);
  public static final Duration NEVER = Duration.ofNanos(-1);

  public static final QueryOptions DEFAULT = of(Consistency.DEFAULT);
  public static final QueryOptions STALE = of(Consistency.STALE);

  public static QueryOptions of(Consistency consistency) {
    return new QueryOptions(consistency, ANY_AGE, 0, NEVER, 0, 0, 0);
  }

  public QueryOptions staleForAtMost(Duration age) {
    return new QueryOptions(
        consistency, age, minIndex, maxLeaderless, index, waitNanos, queryBytes);
  }

  public QueryOptions staleFrom(long leastIndex) {
    return new QueryOptions(
        consistency, maxStale, leastIndex, maxLeaderless, index, waitNanos, queryBytes);
  }

  /// The same, for a blocking query. It is answered as soon as the index of its result is greater
  /// than `seen`, when the caller's permissions change, or after the wait.
  public QueryOptions blocking(long seen, Duration wait) {
    return new QueryOptions(
        consistency,
        maxStale,
        minIndex,
        maxLeaderless,
        seen,
        Math.max(1, wait.toNanos()),
        queryBytes);
  }

  public QueryOptions withoutWaiting() {
    return new QueryOptions(consistency, maxStale, minIndex, maxLeaderless, 0, 0, 0);
  }

  /// For how long the leader may have been silent if a server answers; negative if it needs one.
  public Duration toleratedSilence() {
    return consistency == Consistency.STALE && maxStale.compareTo(maxLeaderless) > 0
        ? maxStale
        : maxLeaderless;
  }

  public boolean blocks() {
    return waitNanos > 0;
  }
}

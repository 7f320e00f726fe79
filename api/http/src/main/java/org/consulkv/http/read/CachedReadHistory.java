package org.consulkv.http.read;

import java.util.function.LongSupplier;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.limits.cache.BoundedCache;

/// The most recent queries with `?cached`. Consul reports `X-Cache: HIT` from the second request
/// on.
///
/// Threading: thread-safe. Two simultaneous first requests may both be misses.
final class CachedReadHistory {
  private static final int LIMIT = 8192;

  private final BoundedCache<Object, Boolean> queries;

  /// @param limitBytes limits the memory of all queries together
  CachedReadHistory(LongSupplier limitBytes) {
    queries = new BoundedCache<>(limitBytes, LIMIT);
  }

  /// Adds to the options whether the response counts as cached, and for how long it may be returned
  /// while there is no leader. Queries that Consul refreshes in the background may be of any age.
  ///
  /// @throws org.consulkv.server.engine.error.ApiException if `Cache-Control` is malformed
  ReadOptions cached(ApiRequest request, ReadOptions options, Object query) {
    QueryString parameters = request.query();
    if (parameters.isEmpty()
        || !parameters.has("cached")
        || !request.api().config().http().useCache()) {
      return options;
    }
    return alwaysCached(request, options, query, ReadHandler.queryBytes(request));
  }

  ReadOptions alwaysCached(ApiRequest request, ReadOptions options, Object query, long queryBytes) {
    CacheControl control = CacheControl.of(request.header("Cache-Control"));
    if (!record(query, queryBytes)) {
      return options.with(ReadOptions.CacheStatus.MISS);
    }
    boolean watched = request.route().has(Route.Trait.CACHED_AND_REFRESHED);
    return options
        .with(control.mustRevalidate() ? ReadOptions.CacheStatus.MISS : ReadOptions.CacheStatus.HIT)
        .withoutLeaderFor(watched ? CacheControl.FOREVER : control.oldest());
  }

  boolean record(Object query, long queryBytes) {
    boolean known = queries.get(query) != null;
    if (!known && queries.fits(queryBytes)) {
      queries.put(query, true, queryBytes);
    }
    return known;
  }

  long sizeBytes() {
    return queries.usedBytes();
  }
}

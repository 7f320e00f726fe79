package org.consulkv.http.read;

import java.util.Iterator;
import java.util.LinkedHashMap;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;

/// The most recent queries with `?cached`. Consul reports `X-Cache: HIT` from the second request
/// on.
///
/// Threading: guarded by its own lock.
final class CachedReadHistory {
  private static final int LIMIT = 8192;

  private final long limitBytes;
  private final LinkedHashMap<Object, Long> bytesOfQueries = new LinkedHashMap<>(64, 0.75f, true);
  private long bytes;

  /// @param limitBytes limits the memory of all queries together
  CachedReadHistory(long limitBytes) {
    this.limitBytes = limitBytes;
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

  synchronized boolean record(Object query, long queryBytes) {
    Long known = bytesOfQueries.put(query, queryBytes);
    bytes += queryBytes - (known == null ? 0 : known);
    Iterator<Long> oldest = bytesOfQueries.values().iterator();
    while (bytesOfQueries.size() > LIMIT || bytes > limitBytes) {
      bytes -= oldest.next();
      oldest.remove();
    }
    return known != null;
  }

  synchronized long sizeBytes() {
    return bytes;
  }
}

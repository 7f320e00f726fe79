package org.consulkv.http.read;

import org.consulkv.http.ApiCall;
import org.consulkv.http.access.ResultFilter;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// A query whose result is filtered by the caller's permissions. Callers with equal permissions
/// share its result.
///
/// @param reportsRemoval whether the response indicates that results were filtered
record PermittedQuery<T>(
    BlockingQuery<ReadResult<T>> query,
    ResultFilter<T> filter,
    Authorizer caller,
    boolean reportsRemoval)
    implements BlockingQuery<ReadResult<T>> {

  /// Returns the query itself if the caller may read everything.
  static <T> BlockingQuery<ReadResult<T>> of(
      BlockingQuery<ReadResult<T>> query, ResultFilter<T> filter, Authorizer caller, ApiCall call) {
    if (query instanceof SelfFilteringQuery<T> selfFiltering) {
      return selfFiltering.forCaller(caller);
    }
    return filter.passesAll().test(caller)
        ? query
        : new PermittedQuery<>(query, filter, caller, !selectsByContent(call));
  }

  /// These parameters are applied before the permissions. Reporting a removal would reveal whether
  /// they match data that the caller may not read.
  private static boolean selectsByContent(ApiCall call) {
    return call.query().has("filter") || call.query().has("node-meta") || call.query().has("tag");
  }

  @Override
  public Indexed<ReadResult<T>> evaluate(Snapshot snapshot, WatchSet watches) {
    Indexed<ReadResult<T>> found = query.evaluate(snapshot, watches);
    ReadResult<T> filtered =
        found.value().filter(value -> filter.keep().apply(caller, value), reportsRemoval);
    return new Indexed<>(found.index(), filtered);
  }

  @Override
  public @Nullable Object version(Snapshot snapshot) {
    return query.version(snapshot);
  }
}

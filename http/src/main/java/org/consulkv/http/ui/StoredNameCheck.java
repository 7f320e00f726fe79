package org.consulkv.http.ui;

import java.util.List;
import org.consulkv.http.access.ResultFilter;
import org.consulkv.http.read.ReadResult;
import org.consulkv.server.acl.Access;
import org.consulkv.server.acl.Resource;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.WatchSet;
import org.consulkv.state.configentry.ConfigQueries;

/// A query whose result is derived from the configuration entries of a service. Lookups of entries
/// ignore case and rules do not, so the caller also needs `service:read` for their stored names.
record StoredNameCheck<T>(String service, BlockingQuery<ReadResult<T>> query)
    implements BlockingQuery<ReadResult<StoredNameCheck.Result<T>>> {

  record Result<T>(T value, List<String> storedNames) {}

  @Override
  public Indexed<ReadResult<Result<T>>> evaluate(Snapshot snapshot, WatchSet watches) {
    List<String> storedNames = ConfigQueries.storedNames(snapshot, watches, service);
    Indexed<ReadResult<T>> found = query.evaluate(snapshot, watches);
    return new Indexed<>(
        found.index(),
        found.value().wrap(value -> new Result<>(value, storedNames), Result::value));
  }

  /// Refuses callers that may not read a stored name, and applies the query's own filter to others.
  /// Keep the result in a constant: blocking queries are shared only if their filters are equal.
  @SuppressWarnings("ReferenceEquality") // filters return the same object if they remove nothing
  static <T> ResultFilter<Result<T>> readable(ResultFilter<T> filter) {
    return new ResultFilter<>(
        filter.passesAll().and(caller -> caller.allows(Resource.SERVICE, Access.READ)),
        (caller, result) -> {
          ResultFilter.requireServices(caller, result.storedNames());
          T kept = filter.keep().apply(caller, result.value());
          return kept == result.value() ? result : new Result<>(kept, result.storedNames());
        });
  }
}

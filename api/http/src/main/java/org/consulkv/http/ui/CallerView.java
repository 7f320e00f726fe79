package org.consulkv.http.ui;

import java.util.List;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.read.SelfFilteringQuery;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.json.Json;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;

/// A state snapshot and the permissions to read it with. Summaries and pages cannot be filtered
/// after they were computed, so they are computed from this.
record CallerView(Snapshot snapshot, Authorizer caller) {
  private static final ResponseFormat<Json.Content> FORMAT =
      ResponseFormat.json((json, content) -> content.write(json));

  /// A summary or page. Implement it as a record, like a [BlockingQuery].
  interface Source {
    /// The kinds of resources that it shows.
    List<Resource> resources();

    /// Selects what to show. Writing the result must not read the state any more.
    Indexed<Json.Content> evaluate(CallerView view, WatchSet watches);
  }

  static SelfFilteringQuery<Json.Content> query(Source source) {
    return new Query(source, Authorizer.UNRESTRICTED);
  }

  private record Query(Source source, Authorizer caller)
      implements SelfFilteringQuery<Json.Content> {
    /// Callers that may read everything share one query.
    @Override
    public Query forCaller(Authorizer other) {
      boolean readsAll = source.resources().stream().allMatch(it -> other.allows(it, Access.READ));
      return new Query(source, readsAll ? Authorizer.UNRESTRICTED : other);
    }

    @Override
    public Indexed<ReadResult<Json.Content>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<Json.Content> found = source.evaluate(new CallerView(snapshot, caller), watches);
      boolean filtered = !caller.equals(Authorizer.UNRESTRICTED);
      return new Indexed<>(found.index(), new ReadResult<>(found.value(), FORMAT, false, filtered));
    }
  }
}

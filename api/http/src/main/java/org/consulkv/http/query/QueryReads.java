package org.consulkv.http.query;

import java.util.List;
import java.util.Optional;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.query.QueryQueries;
import org.consulkv.state.radix.WatchSet;

/// The queries of `GET /v1/query`.
final class QueryReads {
  private static final ResponseFormat<List<PreparedQuery>> LIST =
      ResponseFormat.list(QueryJson::query);

  private QueryReads() {}

  record One(QueryId id, boolean pretty) implements BlockingQuery<ReadResult<List<PreparedQuery>>> {
    @Override
    public Indexed<ReadResult<List<PreparedQuery>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<Optional<PreparedQuery>> found = QueryQueries.get(snapshot, watches, id);
      List<PreparedQuery> list = found.value().map(List::of).orElse(List.of());
      return new Indexed<>(found.index(), new ReadResult<>(list, LIST, pretty));
    }
  }

  record All(boolean pretty) implements BlockingQuery<ReadResult<List<PreparedQuery>>> {
    @Override
    public Indexed<ReadResult<List<PreparedQuery>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<PreparedQuery>> found = QueryQueries.list(snapshot, watches);
      return new Indexed<>(found.index(), new ReadResult<>(found.value(), LIST, pretty));
    }
  }
}

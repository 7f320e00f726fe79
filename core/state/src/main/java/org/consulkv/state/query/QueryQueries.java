package org.consulkv.state.query;

import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Indexed;
import org.consulkv.state.StateView;
import org.consulkv.state.radix.WatchSet;

/// Queries on the prepared queries themselves. All report the table's index.
public final class QueryQueries {
  /// A template's name is compared with at most this many characters of a name, because each length
  /// costs a lookup.
  private static final int MAX_PREFIX_LENGTH = 512;

  private QueryQueries() {}

  /// `GET /v1/query/:id`.
  public static Indexed<Optional<PreparedQuery>> get(StateView view, WatchSet watches, QueryId id) {
    return view.indexed(
        index(view), view.first(QueryTable.ID, id, watches).filter(_ -> !id.isReserved()));
  }

  /// `GET /v1/query`, in the order of the ids.
  public static Indexed<List<PreparedQuery>> list(StateView view, WatchSet watches) {
    return view.indexed(
        index(view),
        view.everything(QueryTable.ID, watches).stream()
            .filter(query -> !query.id().isReserved())
            .toList());
  }

  /// Returns the rows with a [reserved id][QueryId#isReserved], which the other methods omit.
  public static List<PreparedQuery> reserved(StateView view) {
    Bytes firstHalf = QueryId.reserved(0).encoded().slice(0, Long.BYTES);
    return view.prefix(QueryTable.ID, firstHalf, WatchSet.NONE).toList();
  }

  /// Returns the query that a name executes: the query with this name, otherwise the template with
  /// the longest name that is a prefix of it. Names are compared without case.
  public static Optional<PreparedQuery> named(StateView view, String name) {
    PreparedQuery found = view.all(QueryTable.NAME, name, WatchSet.NONE).next();
    int length = Math.min(name.length(), MAX_PREFIX_LENGTH);
    while (found == null && length >= 0) {
      boolean splitsPair = length > 0 && Character.charCount(name.codePointAt(length - 1)) == 2;
      if (!splitsPair) {
        found = view.all(QueryTable.TEMPLATE, name.substring(0, length), WatchSet.NONE).next();
      }
      length--;
    }
    return Optional.ofNullable(found);
  }

  private static long index(StateView view) {
    return view.lastIndex(QueryTable.TABLE);
  }
}

package org.consulkv.http.kv;

import java.util.List;
import java.util.Optional;
import org.consulkv.http.ApiCall;
import org.consulkv.http.request.QueryString;
import org.consulkv.ports.Bytes;
import org.consulkv.server.filter.Filter;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvQueries;
import org.jspecify.annotations.Nullable;

/// The parameters of a list that uses more than Consul's API has.
///
/// @param keysOnly `?keys` instead of `?recurse`
/// @param depth number of levels below the prefix; 0 for all
/// @param at null for the current state
record KvListOptions(
    Key prefix,
    boolean keysOnly,
    boolean count,
    boolean details,
    int limit,
    int depth,
    Bytes separator,
    Filter<FilteredEntry> filter,
    @Nullable ListCursor cursor,
    @Nullable HistoryPoint at) {
  private static final List<String> NAMES =
      List.of("limit", "cursor", "count", "depth", "filter", "at", "details");

  static boolean areUsedBy(QueryString query) {
    for (String name : NAMES) {
      if (query.has(name)) {
        return true;
      }
    }
    return false;
  }

  static KvListOptions parse(Key prefix, QueryString query, Optional<Bytes> separator) {
    KvRoutes.refuseConflict(query, "count", "limit");
    KvRoutes.refuseConflict(query, "details", "keys");
    KvRoutes.refuseConflict(query, "details", "at");
    boolean keysOnly = query.has("keys");
    String text = KvParameters.single(query, "cursor");
    ListCursor cursor = text.isEmpty() ? null : ListCursor.parse(text, prefix);
    if (cursor != null && (cursor.index() != 0) != query.has("at")) {
      throw ApiCall.badRequest("Invalid cursor: use at for all pages or for none");
    }
    return new KvListOptions(
        prefix,
        keysOnly,
        query.has("count"),
        query.has("details"),
        KvParameters.positive(query, "limit", Integer.MAX_VALUE),
        KvParameters.positive(query, "depth", keysOnly && separator.isPresent() ? 1 : 0),
        separator.orElse(Bytes.utf8("/")),
        FilteredEntry.parse(KvParameters.single(query, "filter")),
        cursor,
        query.has("at") ? KvParameters.point(query) : null);
  }

  /// The folder at the greatest depth that contains the key or is the key; null if there is none.
  @Nullable Key folderOf(Key key) {
    int end = prefix.encoded().length();
    for (int level = 0; level < depth && end >= 0; level++) {
      end = KvQueries.endOfSeparator(separator, key.encoded(), end);
    }
    return depth == 0 || end < 0 ? null : new Key(key.encoded().slice(0, end));
  }
}

package org.consulkv.server.keyvalue.kv;

import org.consulkv.base.binary.Bytes;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvQueries;
import org.jspecify.annotations.Nullable;

/// The parameters of a list that uses more than Consul's API has.
///
/// @param keysOnly `?keys` instead of `?recurse`
/// @param reports the health of the keys instead of their entries
/// @param passing only keys whose checks all pass
/// @param depth number of levels below the prefix; 0 for all
/// @param at null for the current state
public record KvListOptions(
    Key prefix,
    boolean keysOnly,
    boolean count,
    boolean details,
    boolean reports,
    boolean passing,
    int limit,
    int depth,
    Bytes separator,
    Filter<FilteredEntry> filter,
    @Nullable ListCursor cursor,
    @Nullable HistoryPoint at) {
  /// Whether the list has all passing keys or their entries, and nothing else.
  boolean hasAllPassing() {
    boolean isWhole =
        limit == Integer.MAX_VALUE && depth == 0 && cursor == null && filter.isEmpty();
    return passing && isWhole && !count && !details && !reports;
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

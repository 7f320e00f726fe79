package org.consulkv.http.catalog;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.request.QueryString;
import org.consulkv.server.filter.Filter;
import org.consulkv.server.filter.Selectors;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.coordinate.Distances;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The parameters of requests for lists: `node-meta`, `filter` and `near`.
///
/// @param nodeMeta key-value pairs that the node must have
/// @param near the node that distances are measured from to sort the list; empty to keep the order
record ListOptions<T>(Map<String, String> nodeMeta, Filter<T> filter, String near) {
  private static final String THIS_AGENT = "_agent";

  /// @throws org.consulkv.server.error.ApiException if the filter is malformed
  static <T> ListOptions<T> of(ApiCall call, Selectors<T> selectors) {
    QueryString query = call.query();
    if (query.isEmpty()) {
      return new ListOptions<>(Map.of(), Filter.parse("", selectors), "");
    }
    String near = query.first("near");
    return new ListOptions<>(
        nodeMeta(query),
        Filter.parse(query.first("filter"), selectors),
        near.equals(THIS_AGENT) ? call.nodeName() : near);
  }

  /// The key-value pairs of `?node-meta=key:value`, all of which must match.
  static Map<String, String> nodeMeta(QueryString query) {
    Map<String, String> meta = new LinkedHashMap<>();
    for (String pair : query.all("node-meta")) {
      int colon = pair.indexOf(':');
      meta.put(
          colon < 0 ? pair : pair.substring(0, colon), colon < 0 ? "" : pair.substring(colon + 1));
    }
    return meta;
  }

  /// Watches the nodes if `?node-meta` makes a result depend on them.
  ///
  /// @return the index of their last change; 0 if no metadata is required
  static long watchNodeMeta(Snapshot snapshot, WatchSet watches, Map<String, String> required) {
    if (required.isEmpty()) {
      return 0;
    }
    var _ = snapshot.everything(CatalogTables.NODE_NAME, watches);
    return snapshot.lastIndex(CatalogTables.NODES);
  }

  /// Whether the list is not sorted by distance, so that its order depends only on its elements.
  boolean isInNaturalOrder() {
    return near.isEmpty();
  }

  /// Filters and sorts a list.
  List<T> of(Snapshot snapshot, List<T> values, Function<T, @Nullable Node> nodeOf) {
    List<T> selected = values;
    if (!nodeMeta.isEmpty()) {
      selected = selected.stream().filter(value -> hasAll(nodeOf.apply(value), nodeMeta)).toList();
    }
    selected = filter.of(selected);
    return near.isEmpty()
        ? selected
        : Distances.nearestFirst(snapshot, near, selected, value -> name(nodeOf.apply(value)));
  }

  private static String name(@Nullable Node node) {
    return node == null ? "" : node.name();
  }

  /// Whether the node has all these key-value pairs.
  static boolean hasAll(@Nullable Node node, Map<String, String> required) {
    if (required.isEmpty()) {
      return true;
    }
    Map<String, String> meta = node == null ? null : node.meta();
    return meta != null && meta.entrySet().containsAll(required.entrySet());
  }
}

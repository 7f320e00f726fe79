package org.consulkv.server.discovery.catalog;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.filter.Selectors;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.coordinate.Distances;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Selects and sorts the elements of a list: `node-meta`, `filter` and `near`.
///
/// @param nodeMeta key-value pairs that the node must have
/// @param near the node that distances are measured from to sort the list; empty to keep the order
public record ListOptions<T>(Map<String, String> nodeMeta, Filter<T> filter, String near) {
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
  public boolean isInNaturalOrder() {
    return near.isEmpty();
  }

  /// The same options without the filter, for another type of elements.
  public <E> ListOptions<E> unfiltered(Selectors<E> selectors) {
    return new ListOptions<>(nodeMeta, Filter.parse("", selectors), near);
  }

  /// The same options for a list that is sorted already.
  ListOptions<T> unsorted() {
    return near.isEmpty() ? this : new ListOptions<>(nodeMeta, filter, "");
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

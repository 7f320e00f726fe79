package org.consulkv.state.coordinate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.consulkv.state.StateView;
import org.consulkv.state.radix.WatchSet;

/// Estimated round-trip times from one node to others.
///
/// Threading: confined to the query that creates it.
public final class Distances {
  private final StateView view;
  private final List<NodeCoordinate> source;
  private final Map<String, Double> known = new HashMap<>();

  private Distances(StateView view, List<NodeCoordinate> source) {
    this.view = view;
    this.source = source;
  }

  /// Sorts values by the distance of their nodes, nearest first. Values at the same distance keep
  /// their order; those on nodes without a coordinate come last. If the source has no coordinate,
  /// the order does not change. As in Consul, new coordinates do not wake blocking queries, so
  /// nothing is watched.
  ///
  /// @param source the node from which to measure
  /// @param nodeOf returns the name of a value's node
  public static <T> List<T> nearestFirst(
      StateView view, String source, List<T> values, Function<T, String> nodeOf) {
    List<NodeCoordinate> here = CoordinateQueries.ofNode(view, WatchSet.NONE, source).value();
    if (here.isEmpty() || values.size() < 2) {
      return values;
    }
    var distances = new Distances(view, here);
    List<T> sorted = new ArrayList<>(values);
    sorted.sort(Comparator.comparingDouble(value -> distances.to(nodeOf.apply(value))));
    return sorted;
  }

  private double to(String node) {
    return known.computeIfAbsent(node, this::measure);
  }

  private double measure(String node) {
    for (NodeCoordinate there : CoordinateQueries.ofNode(view, WatchSet.NONE, node).value()) {
      for (NodeCoordinate here : source) {
        if (here.segment().equals(there.segment())) {
          return here.coordinate().secondsTo(there.coordinate());
        }
      }
    }
    return Double.POSITIVE_INFINITY;
  }
}

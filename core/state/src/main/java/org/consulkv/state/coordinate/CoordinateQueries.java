package org.consulkv.state.coordinate;

import java.util.List;
import org.consulkv.state.Index;
import org.consulkv.state.Indexed;
import org.consulkv.state.StateView;
import org.consulkv.state.radix.WatchSet;

/// Queries on network coordinates.
public final class CoordinateQueries {
  private CoordinateQueries() {}

  /// `GET /v1/coordinate/nodes`, in the order of the nodes' names.
  public static Indexed<List<NodeCoordinate>> all(StateView view, WatchSet watches) {
    return view.indexed(
        view.lastIndex(CoordinateTable.TABLE),
        view.everything(CoordinateTable.NODE, watches).toList());
  }

  /// `GET /v1/coordinate/node/:node`: one coordinate for each network segment.
  public static Indexed<List<NodeCoordinate>> ofNode(
      StateView view, WatchSet watches, String node) {
    return view.indexed(
        view.lastIndex(CoordinateTable.TABLE),
        view.prefix(CoordinateTable.NODE, Index.nameKey(node), watches).toList());
  }
}

package org.consulkv.state.coordinate;

import org.consulkv.base.collection.OrderedKey;
import org.consulkv.state.Index;
import org.consulkv.state.Table;

/// The network coordinates of all nodes.
public final class CoordinateTable {
  private CoordinateTable() {}

  /// Identifies a node's coordinate in a network segment.
  public record InSegment(String node, String segment) implements Comparable<InSegment> {
    @Override
    public int compareTo(InSegment other) {
      return OrderedKey.compare(this, other);
    }
  }

  public static final Index<NodeCoordinate, InSegment> NODE =
      Index.unique(
          "node",
          row -> new InSegment(row.node(), row.segment()),
          at -> Index.nameKey(at.node(), at.segment()));

  public static final Table<NodeCoordinate> TABLE =
      Table.of(9, CoordinateCodec.NODE_COORDINATE, NodeCoordinate::modifyIndex, NODE);
}

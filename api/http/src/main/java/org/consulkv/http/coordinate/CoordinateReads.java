package org.consulkv.http.coordinate;

import java.util.List;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.coordinate.CoordinateQueries;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.state.radix.WatchSet;

/// The queries of `GET /v1/coordinate`.
final class CoordinateReads {
  private static final ResponseFormat<List<NodeCoordinate>> LIST =
      ResponseFormat.list(CoordinateJson::coordinate);

  /// Status 404 if the node has no coordinate.
  private static final ResponseFormat<List<NodeCoordinate>> ONE_NODE =
      ResponseFormat.nonEmptyList(CoordinateJson::coordinate);

  private CoordinateReads() {}

  record Nodes(String segment, boolean pretty)
      implements BlockingQuery<ReadResult<List<NodeCoordinate>>> {
    @Override
    public Indexed<ReadResult<List<NodeCoordinate>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<NodeCoordinate>> found = CoordinateQueries.all(snapshot, watches);
      return new Indexed<>(
          found.index(), new ReadResult<>(inSegment(found.value(), segment), LIST, pretty));
    }
  }

  record OneNode(String node, String segment, boolean pretty)
      implements BlockingQuery<ReadResult<List<NodeCoordinate>>> {
    @Override
    public Indexed<ReadResult<List<NodeCoordinate>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<NodeCoordinate>> found = CoordinateQueries.ofNode(snapshot, watches, node);
      return new Indexed<>(
          found.index(), new ReadResult<>(inSegment(found.value(), segment), ONE_NODE, pretty));
    }
  }

  private static List<NodeCoordinate> inSegment(List<NodeCoordinate> all, String segment) {
    return segment.isEmpty()
        ? all
        : all.stream().filter(node -> node.segment().equals(segment)).toList();
  }
}

package org.consulkv.server.discovery.coordinate;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.coordinate.CoordinateQueries;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.state.radix.WatchSet;

/// The operations on the network coordinates of nodes.
public final class CoordinateOperations {
  private CoordinateOperations() {}

  /// Accepts a coordinate for the next batch of the [CoordinateBatcher].
  ///
  /// @param automatic whether an agent sends it periodically. It is then skipped if it is
  ///   unchanged, because each update is a synced write on all servers.
  public record Update(NodeCoordinate coordinate, boolean automatic) implements Action<Void> {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.NODE, Access.WRITE, coordinate.node());
    }

    @Override
    public List<String> resources() {
      return List.of("node:" + coordinate.node());
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      if (!automatic
          || !CoordinateQueries.ofNode(context.snapshot(), WatchSet.NONE, coordinate.node())
              .value()
              .contains(coordinate)) {
        context.capability(CoordinateBatcher.class).update(coordinate);
      }
      return CompletableFuture.completedFuture(null);
    }
  }

  /// The coordinates of all nodes.
  ///
  /// @param segment empty for all segments
  public record All(String segment) implements Read<List<NodeCoordinate>> {
    private static final ResultFilter<List<NodeCoordinate>> READABLE =
        ResultFilter.each(
            (caller, each) -> caller.allows(Resource.NODE, Access.READ, each.node()),
            Resource.NODE);

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public Indexed<List<NodeCoordinate>> evaluate(ReadContext context) {
      return CoordinateQueries.all(context.snapshot(), context.watches())
          .map(all -> inSegment(all, segment));
    }

    @Override
    public ResultFilter<List<NodeCoordinate>> filter() {
      return READABLE;
    }
  }

  /// The coordinates of one node.
  public record OfNode(String node, String segment) implements Read<List<NodeCoordinate>> {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.NODE, Access.READ, node);
    }

    @Override
    public Indexed<List<NodeCoordinate>> evaluate(ReadContext context) {
      return CoordinateQueries.ofNode(context.snapshot(), context.watches(), node)
          .map(all -> inSegment(all, segment));
    }

    @Override
    public ResultFilter<List<NodeCoordinate>> filter() {
      return ResultFilter.none();
    }
  }

  private static List<NodeCoordinate> inSegment(List<NodeCoordinate> all, String segment) {
    return segment.isEmpty()
        ? all
        : all.stream().filter(node -> node.segment().equals(segment)).toList();
  }
}

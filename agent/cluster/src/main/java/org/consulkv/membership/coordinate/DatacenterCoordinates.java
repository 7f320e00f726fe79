package org.consulkv.membership.coordinate;

import java.util.List;
import org.consulkv.server.discovery.coordinate.CoordinateJson;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.state.coordinate.Coordinate;
import org.consulkv.state.coordinate.NodeCoordinate;

/// The network coordinates of a datacenter's servers in the WAN pool.
///
/// @param servers those with a known coordinate
public record DatacenterCoordinates(String datacenter, List<NodeCoordinate> servers) {
  public static final JsonMapping<DatacenterCoordinates> JSON =
      JsonMapping.of(DatacenterCoordinates.class)
          .field("Datacenter")
          .computed("AreaID", JsonTypes.TEXT, _ -> "wan")
          .field("Coordinates", "servers", CoordinateJson.NODE.list());

  public DatacenterCoordinates {
    servers = List.copyOf(servers);
  }

  /// The median of the estimated round trips to the servers, in seconds; infinite if none is known.
  public double medianSecondsFrom(Coordinate origin) {
    double[] times =
        servers.stream()
            .mapToDouble(server -> origin.secondsTo(server.coordinate()))
            .sorted()
            .toArray();
    return times.length == 0 ? Double.POSITIVE_INFINITY : times[times.length / 2];
  }
}

package org.consulkv.server.discovery.coordinate;

import java.util.List;
import org.consulkv.server.format.json.FieldSource;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.state.coordinate.Coordinate;
import org.consulkv.state.coordinate.NodeCoordinate;
import tools.jackson.core.JsonGenerator;

/// The JSON of network coordinates.
public final class CoordinateJson {
  private static final JsonType<Double> NUMBER =
      new JsonType.Custom<>(JsonTypes.NUMBER, CoordinateJson::write, JsonTypes.NUMBER::read);

  private static final JsonType<List<Double>> NUMBERS =
      new JsonType.Custom<>(JsonTypes.NUMBER.list(), NUMBER.list()::write, FieldSource::numbers);

  public static final JsonMapping<Coordinate> COORDINATE =
      JsonMapping.of(Coordinate.class)
          .field("Vec", "vector", NUMBERS)
          .field("Error", NUMBER)
          .field("Adjustment", NUMBER)
          .field("Height", NUMBER);

  public static final JsonMapping<NodeCoordinate> NODE =
      JsonMapping.of(NodeCoordinate.class)
          .field("Node")
          .field("Segment")
          .field("Coord", "coordinate", COORDINATE);

  private CoordinateJson() {}

  /// Writes whole numbers without a fraction, as Consul does.
  private static void write(JsonGenerator json, double value) {
    if (value == Math.rint(value) && Math.abs(value) < 1e15) {
      json.writeNumber((long) value);
    } else {
      json.writeNumber(value);
    }
  }
}

package org.consulkv.http.coordinate;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.node.coordinate.DatacenterCoordinates;
import org.consulkv.server.coordinate.CoordinateOperations;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.state.coordinate.Coordinate;
import org.consulkv.state.coordinate.NodeCoordinate;

/// `/v1/coordinate`.
public final class CoordinateRoutes {
  private static final ResponseFormat<List<NodeCoordinate>> LIST =
      ResponseFormat.list(CoordinateJson::coordinate);
  private static final ResponseFormat<List<NodeCoordinate>> ONE_NODE =
      ResponseFormat.nonEmptyList(CoordinateJson::coordinate);

  private final ReadHandler reading;
  private final RequestRouting routing;
  private final Supplier<CompletableFuture<List<DatacenterCoordinates>>> datacenters;

  /// @param datacenters the coordinates of the servers of all datacenters
  public CoordinateRoutes(
      ReadHandler reading,
      RequestRouting routing,
      Supplier<CompletableFuture<List<DatacenterCoordinates>>> datacenters) {
    this.reading = reading;
    this.routing = routing;
    this.datacenters = datacenters;
  }

  public void addTo(Routes routes) {
    routes.at("/v1/coordinate/datacenters").on("GET", Guard.NONE, this::datacenters);
    routes
        .at("/v1/coordinate/nodes")
        .onBlockingGet(Guard.FILTERED, this::nodes)
        .with(Route.Trait.ERRORS_CARRY_META);
    routes
        .at("/v1/coordinate/node/")
        .onBlockingGet(Guard.byOperation("node:read"), this::node)
        .with(Route.Trait.ERRORS_CARRY_META);
    routes.at("/v1/coordinate/update").on("PUT", Guard.DECIDED_BY_ENDPOINT, this::update);
  }

  private void nodes(ApiCall call) {
    reading.answer(call, new CoordinateOperations.All(call.query().first("segment")), LIST);
  }

  private void node(ApiCall call) {
    String segment = call.query().first("segment");
    reading.answer(call, new CoordinateOperations.OfNode(call.restText(), segment), ONE_NODE);
  }

  private void datacenters(ApiCall call) {
    call.follow(
        datacenters.get(),
        all ->
            call.json(json -> {
              json.writeStartArray();
              for (DatacenterCoordinates one : all) {
                json.writeStartObject();
                json.writeStringField("Datacenter", one.datacenter());
                json.writeStringField("AreaID", "wan");
                json.writeArrayFieldStart("Coordinates");
                for (NodeCoordinate server : one.servers()) {
                  CoordinateJson.coordinate(json, server);
                }
                json.writeEndArray();
                json.writeEndObject();
              }
              json.writeEndArray();
            }));
  }

  private void update(ApiCall call) {
    CoordinateBody body;
    try {
      body = CoordinateBody.read(call.body());
    } catch (JsonDecodeException e) {
      throw ApiCall.badRequest("Request decode failed: " + e.getMessage());
    }
    var update = new CoordinateOperations.Update(body.coordinate(), false);
    call.caller().audit().concerns(update::resources); // also if it is forwarded
    routing.require(body.datacenter());
    call.run(update, _ -> call.ok());
  }

  /// The body of `PUT /v1/coordinate/update`.
  ///
  /// @param datacenter the datacenter that the request names; may be empty
  private record CoordinateBody(String datacenter, NodeCoordinate coordinate) {

    static CoordinateBody read(byte[] body) throws JsonDecodeException {
      JsonObject fields = JsonObject.of(JsonReader.read(body));
      fields.onlyKnows(List.of("Datacenter", "Node", "Segment", "Coord", "Token"));
      JsonObject coord = fields.object("Coord");
      if (coord != null) {
        coord.onlyKnows(List.of("Vec", "Error", "Adjustment", "Height"));
      }
      Coordinate coordinate =
          coord == null
              ? new Coordinate(List.of(), 0, 0, 0)
              : new Coordinate(
                  coord.numbers("Vec"),
                  coord.number("Error"),
                  coord.number("Adjustment"),
                  coord.number("Height"));
      return new CoordinateBody(
          fields.text("Datacenter"),
          new NodeCoordinate(fields.text("Node"), fields.text("Segment"), coordinate));
    }
  }
}

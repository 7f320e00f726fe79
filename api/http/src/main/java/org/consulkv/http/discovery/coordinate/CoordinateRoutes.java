package org.consulkv.http.discovery.coordinate;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.server.discovery.coordinate.CoordinateJson;
import org.consulkv.server.discovery.coordinate.CoordinateOperations;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.coordinate.NodeCoordinate;

/// `/v1/coordinate`.
public final class CoordinateRoutes {

  /// @param datacenter the datacenter that the request names; may be empty
  private record UpdateBody(String datacenter, NodeCoordinate coordinate) {}

  private static final JsonMapping<UpdateBody> UPDATE =
      JsonMapping.of(UpdateBody.class)
          .field("Datacenter")
          .include("coordinate", CoordinateJson.NODE)
          .accepts("Token");

  private static final ResponseFormat<List<NodeCoordinate>> LIST =
      ResponseFormat.list(CoordinateJson.NODE::write);
  private static final ResponseFormat<List<NodeCoordinate>> ONE_NODE =
      ResponseFormat.nonEmptyList(CoordinateJson.NODE::write);

  private final ReadHandler reading;
  private final Supplier<CompletableFuture<List<DatacenterCoordinates>>> datacenters;

  /// @param datacenters the coordinates of the servers of all datacenters
  public CoordinateRoutes(
      ReadHandler reading, Supplier<CompletableFuture<List<DatacenterCoordinates>>> datacenters) {
    this.reading = reading;
    this.datacenters = datacenters;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/coordinate/datacenters")
        .on("GET", RouteGuard.NONE, this::datacenters)
        .describe(
            "listServerCoordinates",
            "List the WAN coordinates of all servers",
            ApiType.DATACENTER_COORDINATES.list());
    routes
        .at("/v1/coordinate/nodes")
        .onBlockingGet(RouteGuard.FILTERED, this::nodes)
        .describe(
            "listCoordinates", "List the coordinates of the nodes", ApiType.NODE_COORDINATE.list())
        .takes(Parameter.SEGMENT)
        .with(Route.Trait.ERRORS_CARRY_META);
    routes
        .at("/v1/coordinate/node/{node}")
        .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::node)
        .describe("readCoordinate", "Read the coordinate of a node", ApiType.NODE_COORDINATE.list())
        .takes(Parameter.SEGMENT)
        .documentsPermission("node:read")
        .with(Route.Trait.ERRORS_CARRY_META);
    routes
        .at("/v1/coordinate/update")
        .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::update)
        .describe("updateCoordinate", "Write the coordinate of a node")
        .documentsBody(ApiType.NODE_COORDINATE);
  }

  private void nodes(ApiRequest request) {
    reading.answer(
        request, new CoordinateOperations.All(request.query().first(Parameter.SEGMENT)), LIST);
  }

  private void node(ApiRequest request) {
    String segment = request.query().first(Parameter.SEGMENT);
    reading.answer(request, new CoordinateOperations.OfNode(request.restText(), segment), ONE_NODE);
  }

  private void datacenters(ApiRequest request) {
    request.follow(
        datacenters.get(),
        all -> request.json(json -> DatacenterCoordinates.JSON.list().write(json, all)));
  }

  private void update(ApiRequest request) {
    request.decode(
        UPDATE::read,
        body -> {
          var update = new CoordinateOperations.Update(body.coordinate(), false);
          request.caller().audit().concerns(update::resources); // also if it is forwarded
          request.passes().addressTo(body.datacenter());
          request.run(update, _ -> request.ok());
        });
  }
}

package org.consulkv.http.cluster.operator;

import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.time.Duration;
import java.util.HexFormat;
import java.util.OptionalLong;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.cluster.autopilot.AutopilotJson;
import org.consulkv.server.cluster.autopilot.AutopilotOperations;
import org.consulkv.server.cluster.operator.RaftConfiguration;
import org.consulkv.server.cluster.operator.RaftOperations;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.state.Checksum;

/// `/v1/operator/raft` and `/v1/operator/autopilot`. Routes that wait for a read barrier or parse a
/// body check the permission first.
public record OperatorRoutes(ReadHandler reading) {
  private static final int UNHEALTHY = 429;
  private static final JsonMapping<Checksum> CHECKSUM =
      JsonMapping.of(Checksum.class)
          .field("Index")
          .computed("Checksum", TEXT, it -> HexFormat.of().toHexDigits(it.value()));

  public void addTo(Routes routes) {
    routes
        .at("/v1/operator/raft/configuration")
        .with(Route.Trait.FOR_OPERATORS)
        .on(
            "GET",
            RouteGuard.OPERATOR_READ,
            query(new RaftOperations.Configuration(), RaftConfiguration.JSON))
        .describe(
            "readRaftConfiguration",
            "List the members of the Raft group",
            ApiType.RAFT_CONFIGURATION)
        .takes(Parameter.STALE, Parameter.CONSISTENT);
    routes
        .at("/v1/operator/raft/peer")
        .with(Route.Trait.LONG_RUNNING)
        .with(Route.Trait.FOR_OPERATORS)
        .on("DELETE", RouteGuard.LEFT_TO_OPERATION, OperatorRoutes::removePeer)
        .describe("removePeer", "Remove a server from the Raft group")
        .takes(Parameter.ID, Parameter.ADDRESS)
        .documentsPermission("operator:write");
    routes
        .at("/v1/operator/raft/transfer-leader")
        .with(Route.Trait.LONG_RUNNING)
        .with(Route.Trait.FOR_OPERATORS)
        .on("POST", RouteGuard.LEFT_TO_OPERATION, OperatorRoutes::transferLeader)
        .describe(
            "transferLeader", "Transfer leadership to another server", ApiType.LEADER_TRANSFER)
        .takes(Parameter.ID)
        .documentsPermission("operator:write")
        // Consul 1.10 does not have this endpoint, and later releases do not support GET.
        .on("GET", RouteGuard.NONE, request -> request.send(Response.of(404).outsideRoutes()));
    routes
        .at("/v1/operator/raft/checksums")
        .with(Route.Trait.LONG_RUNNING)
        .with(Route.Trait.FOR_OPERATORS)
        .on(
            "GET",
            RouteGuard.LEFT_TO_OPERATION,
            request -> request.respond(new RaftOperations.Checksums(), CHECKSUM.list()))
        .describe("listChecksums", "List the last checksums of a server's state", ApiType.ANY)
        .documentsPermission("operator:read")
        .answeredBy(Placement.ANY_SERVER);
    routes
        .at("/v1/operator/autopilot/configuration")
        .with(Route.Trait.FOR_OPERATORS)
        .on(
            "GET",
            RouteGuard.of("operator:read", _ -> AutopilotOperations.READ),
            query(new AutopilotOperations.Configuration(), AutopilotJson.CONFIG))
        .describe(
            "readAutopilot", "Read the autopilot configuration", ApiType.AUTOPILOT_CONFIGURATION)
        .takes(Parameter.STALE, Parameter.CONSISTENT)
        .on(
            "PUT",
            RouteGuard.of("operator:write", _ -> AutopilotOperations.WRITE),
            OperatorRoutes::configure)
        .describe("updateAutopilot", "Configure autopilot", ApiType.BOOL)
        .takes(Parameter.CAS)
        .documentsBody(ApiType.AUTOPILOT_CONFIGURATION);
    routes
        .at("/v1/operator/autopilot/health")
        .with(Route.Trait.FOR_OPERATORS)
        .on("GET", RouteGuard.LEFT_TO_OPERATION, OperatorRoutes::health)
        .describe("readClusterHealth", "Read the health of the servers", ApiType.CLUSTER_HEALTH)
        .documentsStatus(429)
        .documentsPermission("operator:read");
    routes
        .at("/v1/operator/autopilot/state")
        .with(Route.Trait.FOR_OPERATORS)
        .on(
            "GET",
            RouteGuard.LEFT_TO_OPERATION,
            request -> request.respond(new AutopilotOperations.State(), AutopilotJson.STATE))
        .describe(
            "readAutopilotState",
            "Read the roles and health of the servers",
            ApiType.AUTOPILOT_STATE)
        .documentsPermission("operator:read");
  }

  private <R> Route.Endpoint query(Action<R> action, JsonType<R> type) {
    return request -> {
      var options = new ReadOptions(ReadOptions.of(request).consistency(), 0, Duration.ZERO);

      reading.run(
          request, options, action, (result, _) -> request.json(json -> type.write(json, result)));
    };
  }

  private static void removePeer(ApiRequest request) {
    request.run(
        new RaftOperations.Remove(
            request.query().first(Parameter.ID), request.query().first(Parameter.ADDRESS)),
        _ -> request.ok());
  }

  private static void transferLeader(ApiRequest request) {
    request.run(
        new RaftOperations.TransferLeader(request.query().first(Parameter.ID)),
        _ -> request.json(json -> FLAG.inside("Success").write(json, true)));
  }

  private static void configure(ApiRequest request) {
    request.decode(
        "Bad request: Error parsing autopilot config: ",
        AutopilotJson.CONFIG::read,
        config ->
            request.respond(
                new AutopilotOperations.Configure(
                    config, cas(request.query().first(Parameter.CAS))),
                FLAG));
  }

  private static OptionalLong cas(String text) {
    try {
      return text.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseUnsignedLong(text));
    } catch (NumberFormatException e) {
      throw ApiRequest.badRequest(
          "Bad request: Error parsing cas value: Invalid cas \""
              + text
              + "\": must be a whole number that is not negative");
    }
  }

  private static void health(ApiRequest request) {
    request.run(
        new AutopilotOperations.Health(),
        health ->
            request
                .responder()
                .json(
                    request
                        .reply(health.healthy() ? 200 : UNHEALTHY)
                        .errorKind(ErrorKind.UNHEALTHY),
                    json -> AutopilotJson.HEALTH.write(json, health)));
  }
}

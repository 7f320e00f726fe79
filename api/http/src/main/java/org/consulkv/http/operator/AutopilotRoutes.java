package org.consulkv.http.operator;

import java.util.Map;
import java.util.OptionalLong;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Resource;
import org.consulkv.server.autopilot.Autopilot;
import org.consulkv.server.autopilot.AutopilotConfigStore;
import org.consulkv.server.autopilot.ClusterHealth;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.log.Consistency;
import org.consulkv.server.log.ReadBarrier;
import org.consulkv.state.Snapshot;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.radix.WatchSet;

/// `/v1/operator/autopilot`.
public final class AutopilotRoutes {
  private static final int UNHEALTHY = 429;

  private static final Guard READ =
      Guard.on(
          Resource.OPERATOR,
          Access.READ,
          ErrorKind.FORBIDDEN,
          "Permission denied: Missing operator:read permissions");

  private static final Guard WRITE =
      Guard.on(
          Resource.OPERATOR,
          Access.WRITE,
          ErrorKind.FORBIDDEN,
          "Permission denied: Missing operator:write permissions");

  private final AutopilotConfigStore configs;
  private final Autopilot autopilot;
  private final ReadBarrier reads;
  private final RequestRouting routing;

  public AutopilotRoutes(
      AutopilotConfigStore configs,
      Autopilot autopilot,
      ReadBarrier reads,
      RequestRouting routing) {
    this.configs = configs;
    this.autopilot = autopilot;
    this.reads = reads;
    this.routing = routing;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/operator/autopilot/configuration")
        .on("GET", READ, this::configuration)
        .on("PUT", WRITE, this::configure);
    routes
        .at("/v1/operator/autopilot/health")
        .on("GET", READ, this::health)
        .answeredBy(Route.Scope.LEADER);
    routes
        .at("/v1/operator/autopilot/state")
        .on("GET", READ, this::state)
        .answeredBy(Route.Scope.LEADER);
  }

  private void configuration(ApiCall call) {
    Consistency consistency = ReadOptions.of(call).consistency();
    routing.require(call);
    call.follow(
        reads.barrier(consistency),
        _ -> call.json(json -> AutopilotJson.config(json, configs.current())));
  }

  private void configure(ApiCall call) {
    AutopilotConfig config;
    try {
      config = AutopilotBody.read(call.body());
    } catch (JsonDecodeException e) {
      throw ApiCall.badRequest("Bad request: Error parsing autopilot config: " + e.getMessage());
    }
    OptionalLong expected = OptionalLong.empty();
    String cas = call.query().first("cas");
    if (!cas.isEmpty()) {
      try {
        expected = OptionalLong.of(Long.parseUnsignedLong(cas));
      } catch (NumberFormatException e) {
        throw ApiCall.badRequest(
            "Bad request: Error parsing cas value: Invalid cas \""
                + cas
                + "\": must be a whole number that is not negative");
      }
    }
    routing.require(call);
    call.follow(configs.set(config, expected), done -> call.json(json -> json.writeBoolean(done)));
  }

  private void health(ApiCall call) {
    routing.require(call);
    ClusterHealth health = autopilot.health();
    call.json(
        call.reply(health.healthy() ? 200 : UNHEALTHY), json -> AutopilotJson.health(json, health));
  }

  private void state(ApiCall call) {
    routing.require(call);
    ClusterHealth health = autopilot.health();
    Snapshot snapshot = reads.snapshot();
    call.json(json -> AutopilotJson.state(json, health, node -> meta(snapshot, node)));
  }

  private static Map<String, String> meta(Snapshot snapshot, String node) {
    return CatalogQueries.node(snapshot, WatchSet.NONE, node)
        .value()
        .map(found -> found.node().meta())
        .orElse(Map.of());
  }
}

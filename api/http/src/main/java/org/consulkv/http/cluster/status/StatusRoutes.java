package org.consulkv.http.cluster.status;

import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TEXTS;

import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.cluster.operator.RaftOperations;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.format.json.JsonType;

/// `/v1/status`: the addresses of the leader and of the Raft group. Any server answers from its own
/// state.
public final class StatusRoutes {
  private StatusRoutes() {}

  public static void addTo(Routes routes) {
    routes
        .at("/v1/status/leader")
        .with(Route.Trait.FOR_OPERATORS)
        .on("GET", RouteGuard.NONE, of(new RaftOperations.Leader(), TEXT))
        .describe(
            "readLeader", "Read the address of the leader; empty if there is none", ApiType.STRING)
        .takes(Parameter.STALE);
    routes
        .at("/v1/status/peers")
        .with(Route.Trait.FOR_OPERATORS)
        .on("GET", RouteGuard.NONE, of(new RaftOperations.Peers(), TEXTS))
        .describe("listPeers", "List the addresses of the voting servers", ApiType.STRING.list())
        .takes(Parameter.STALE);
  }

  private static <R> Route.Endpoint of(Action<R> action, JsonType<R> type) {
    return request -> {
      ReadOptions _ = ReadOptions.of(request); // refuses contradictory parameters
      request.respond(action, type);
    };
  }
}

package org.consulkv.http.status;

import java.util.List;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.operator.RaftConfiguration;
import org.consulkv.server.operator.RaftOperations;

/// `/v1/status`: the addresses of the leader and of the Raft group. Any server answers from its own
/// state.
public final class StatusRoutes {
  private final RaftOperations raft;
  private final RequestRouting routing;

  public StatusRoutes(RaftOperations raft, RequestRouting routing) {
    this.raft = raft;
    this.routing = routing;
  }

  public void addTo(Routes routes) {
    routes.at("/v1/status/leader").on("GET", Guard.NONE, this::leader);
    routes.at("/v1/status/peers").on("GET", Guard.NONE, this::peers);
  }

  private void leader(ApiCall call) {
    ReadOptions _ = ReadOptions.of(call); // refuses contradictory parameters
    routing.require(call);
    String leader = raft.leader();
    call.json(json -> json.writeString(leader));
  }

  private void peers(ApiCall call) {
    ReadOptions _ = ReadOptions.of(call);
    routing.require(call);
    List<RaftConfiguration.Server> servers = raft.configuration().servers();
    call.json(json -> {
      json.writeStartArray();
      for (RaftConfiguration.Server server : servers) {
        json.writeString(server.address());
      }
      json.writeEndArray();
    });
  }
}

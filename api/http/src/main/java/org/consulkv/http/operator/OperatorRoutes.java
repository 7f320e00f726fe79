package org.consulkv.http.operator;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Routes;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.log.Consistency;
import org.consulkv.server.log.ReadBarrier;
import org.consulkv.server.operator.RaftConfiguration;
import org.consulkv.server.operator.RaftOperations;

/// `/v1/operator/raft`: the Raft group.
public final class OperatorRoutes {
  private final RaftOperations raft;
  private final ReadBarrier reads;
  private final RequestRouting routing;

  public OperatorRoutes(RaftOperations raft, ReadBarrier reads, RequestRouting routing) {
    this.raft = raft;
    this.reads = reads;
    this.routing = routing;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/operator/raft/configuration")
        .on("GET", Guard.OPERATOR_READ, this::configuration);
    routes.at("/v1/operator/raft/peer").on("DELETE", Guard.OPERATOR_WRITE, this::removePeer);
    routes
        .at("/v1/operator/raft/transfer-leader")
        .on("POST", Guard.OPERATOR_WRITE, this::transferLeader)
        // Consul 1.10 does not have this endpoint, and later releases do not support GET.
        .on("GET", Guard.NONE, call -> call.send(Response.of(404).outsideRoutes()));
  }

  private void configuration(ApiCall call) {
    Consistency consistency = ReadOptions.of(call).consistency();
    routing.require(call);
    call.follow(
        reads.barrier(consistency),
        _ -> {
          RaftConfiguration current = raft.configuration();
          call.json(json -> write(json, current));
        });
  }

  private static void write(JsonGenerator json, RaftConfiguration configuration)
      throws IOException {
    json.writeStartObject();
    json.writeArrayFieldStart("Servers");
    for (RaftConfiguration.Server server : configuration.servers()) {
      json.writeStartObject();
      json.writeStringField("ID", server.id());
      json.writeStringField("Node", server.node());
      json.writeStringField("Address", server.address());
      json.writeBooleanField("Leader", server.leader());
      json.writeStringField("ProtocolVersion", "3");
      json.writeBooleanField("Voter", server.voter());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeNumberField("Index", configuration.index());
    json.writeEndObject();
  }

  private void removePeer(ApiCall call) {
    String id = call.query().first("id");
    String address = call.query().first("address");
    if (id.isEmpty() && address.isEmpty()) {
      throw ApiCall.badRequest(
          "Bad request: Must specify either ?id with the server's ID or ?address with IP:port of"
              + " peer to remove");
    }
    if (!id.isEmpty() && !address.isEmpty()) {
      throw ApiCall.badRequest("Bad request: Must specify only one of ?id or ?address");
    }
    routing.require(call);
    call.follow(
        id.isEmpty() ? raft.remove("address", address) : raft.remove("id", id),
        _ -> call.send(call.reply(200)));
  }

  private void transferLeader(ApiCall call) {
    routing.require(call);
    call.follow(
        raft.transferLeader(call.query().first("id")),
        _ ->
            call.json(json -> {
              json.writeStartObject();
              json.writeBooleanField("Success", true);
              json.writeEndObject();
            }));
  }
}

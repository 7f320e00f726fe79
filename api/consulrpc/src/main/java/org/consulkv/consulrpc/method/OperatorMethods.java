package org.consulkv.consulrpc.method;

import static org.consulkv.consulrpc.api.HttpEquivalent.delete;
import static org.consulkv.consulrpc.api.HttpEquivalent.get;
import static org.consulkv.consulrpc.api.HttpEquivalent.post;
import static org.consulkv.consulrpc.api.HttpEquivalent.put;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.consulrpc.api.HttpEquivalent;
import org.consulkv.consulrpc.route.InternalRoutes;
import org.consulkv.consulrpc.wire.Shapes;
import org.consulkv.consulrpc.wire.WireDecoder;

/// Status, events, the keyring, Raft and autopilot.
final class OperatorMethods {
  private static final String KEYRING = "/v1/operator/keyring";
  private static final String AUTOPILOT = "/v1/operator/autopilot/";

  /// The states of a member, in the order of their numbers.
  private static final List<String> SERF_STATES =
      List.of("none", "alive", "leaving", "left", "failed");

  private OperatorMethods() {}

  static void addTo(Methods methods) {
    methods.on("Status.Ping", _ -> CompletableFuture.completedFuture(Call.object()));
    methods.plain("Status.Leader", call -> call.send(get("/v1/status/leader")));
    methods.plain("Status.Peers", call -> call.send(get("/v1/status/peers")));
    var unknown = new UnknownFields("Internal.EventFire", Shapes.of("Event"));
    methods.on(
        "Internal.EventFire", call -> call.send(event(call, unknown)).thenApply(Answer::meta));
    methods.on("Internal.KeyringOperation", OperatorMethods::keyring);

    methods.plain(
        "Operator.RaftGetConfiguration", call -> call.read(get("/v1/operator/raft/configuration")));
    methods.silent("Operator.RaftRemovePeerByID", call -> removePeer(call, "id", "ID"));
    methods.silent(
        "Operator.RaftRemovePeerByAddress", call -> removePeer(call, "address", "Address"));

    methods.plain(
        "Operator.AutopilotGetConfiguration", call -> call.read(get(AUTOPILOT + "configuration")));
    methods.plain(
        "Operator.AutopilotSetConfiguration",
        call ->
            call.send(
                put(AUTOPILOT + "configuration")
                    .with(
                        "cas",
                        call.flag("CAS")
                            ? Call.number(call.field("Config").path("ModifyIndex"))
                            : ""),
                call.fields("Config")));
    methods.on(
        "Operator.ServerHealth",
        call ->
            call.send(
                    get(AUTOPILOT + "health"),
                    it -> it.status() == 429 && it.body().toUtf8().startsWith("{"))
                .thenApply(answer -> health(answer.tree())));
    methods.on(
        "Operator.AutopilotState",
        call -> call.send(get(AUTOPILOT + "state")).thenApply(answer -> state(answer.tree())));
  }

  /// The agent has given the event its id, and has returned it to its client. Only the name of the
  /// call counts, which is the one that is authorized. The event has a new id in another
  /// datacenter.
  private static HttpEquivalent event(Call call, UnknownFields unknown) {
    JsonNode event =
        unknown.check(WireDecoder.decode(Shapes.of("Event"), Call.bytes(call.field("Payload"))));
    return (call.isRemote() ? put("/v1/event/fire/") : put(InternalRoutes.EVENT))
        .named(call.text("Name"))
        .with("id", event.path("ID").asText())
        .with("node", event.path("nf").asText())
        .with("service", event.path("sf").asText())
        .with("tag", event.path("tf").asText())
        .body(Call.bytes(event.path("p")));
  }

  private static CompletableFuture<ObjectNode> keyring(Call call) {
    HttpEquivalent request =
        switch (call.text("Operation")) {
          case "list" -> get(KEYRING);
          case "install" -> post(KEYRING);
          case "use" -> put(KEYRING);
          case "remove" -> delete(KEYRING);
          default -> throw call.unknown("Operation");
        };
    request
        .with("relay-factor", call.text("RelayFactor"))
        .with("local-only", call.text("LocalOnly"));
    return (call.text("Key").isEmpty() ? call.send(request) : call.send(request, call.only("Key")))
        .thenApply(answer -> answer.as("Responses"));
  }

  private static CompletableFuture<Answer> removePeer(Call call, String parameter, String field) {
    return call.send(delete("/v1/operator/raft/peer").with(parameter, call.text(field)));
  }

  private static JsonNode health(JsonNode health) {
    for (JsonNode server : health.path("Servers")) {
      int status = SERF_STATES.indexOf(server.path("SerfStatus").asText());
      ((ObjectNode) server).put("SerfStatus", Math.max(0, status));
    }
    return health;
  }

  /// The API has the fields of a server side by side; the shapes of the three groups select theirs.
  private static JsonNode state(JsonNode state) {
    for (JsonNode each : state.path("Servers")) {
      var server = (ObjectNode) each;
      ObjectNode flat = server.deepCopy().put("RaftVersion", 3);
      List.of("Server", "Health", "Stats").forEach(group -> server.set(group, flat));
      server.set("State", flat.get("Status"));
    }
    return state;
  }
}

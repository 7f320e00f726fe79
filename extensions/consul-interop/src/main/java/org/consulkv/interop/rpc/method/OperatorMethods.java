package org.consulkv.interop.rpc.method;

import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.interop.rpc.wire.Shapes;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.membership.event.UserEvent;
import org.consulkv.membership.pool.KeyringOperations.KeyringReport;
import org.consulkv.membership.pool.KeyringOperations.KeyringRequest;
import org.consulkv.membership.pool.KeyringOperations.KeyringRequest.KeyringAction;
import org.consulkv.server.cluster.autopilot.AutopilotJson;
import org.consulkv.server.cluster.autopilot.AutopilotOperations;
import org.consulkv.server.cluster.autopilot.ClusterHealth;
import org.consulkv.server.cluster.operator.RaftConfiguration;
import org.consulkv.server.cluster.operator.RaftOperations;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.format.json.JsonTypes;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Status, events, the keyring, Raft and autopilot.
final class OperatorMethods {

  /// The states of a member, in the order of their numbers.
  private static final List<String> SERF_STATES =
      List.of("none", "alive", "leaving", "left", "failed");

  private OperatorMethods() {}

  static void addTo(Methods methods) {
    methods
        .query(
            "Status.Leader", call -> call.run(new RaftOperations.Leader(), JsonTypes.TEXT::write))
        .open();
    methods
        .query("Status.Peers", call -> call.run(new RaftOperations.Peers(), JsonTypes.TEXTS::write))
        .open();
    var unknown = new UnknownFields("Internal.EventFire", Shapes.of("Event"));
    methods.write("Internal.EventFire", call -> fire(call, unknown)).onAnyServer();
    methods.write("Internal.KeyringOperation", OperatorMethods::keyring).onAnyServer();
    methods.query("Operator.RaftGetConfiguration", OperatorMethods::raftConfiguration);
    methods.write(
        "Operator.RaftRemovePeerByID",
        call ->
            call.run(new RaftOperations.Remove(call.text("ID"), "")).thenApply(Answer::nothing));
    methods.write(
        "Operator.RaftRemovePeerByAddress",
        call ->
            call.run(new RaftOperations.Remove("", call.text("Address")))
                .thenApply(Answer::nothing));
    methods.query(
        "Operator.AutopilotGetConfiguration",
        call -> call.run(new AutopilotOperations.Configuration(), AutopilotJson.CONFIG::write));
    methods.write("Operator.AutopilotSetConfiguration", OperatorMethods::configure);
    methods.query(
        "Operator.ServerHealth",
        call ->
            call.answer(call.run(new AutopilotOperations.Health()), AutopilotJson.HEALTH::write)
                .thenApply(answer -> health(answer.tree())));
    methods.query(
        "Operator.AutopilotState",
        call ->
            call.answer(call.run(new AutopilotOperations.State()), AutopilotJson.STATE::write)
                .thenApply(answer -> state(answer.tree())));
    methods.query("Operator.Usage", UsageMethod::answer);
  }

  /// The agent has given the event its id, and has returned it to its client. Only the name of the
  /// call counts, which is the one that is authorized.
  private static CompletableFuture<ObjectNode> fire(Call call, UnknownFields unknown) {
    call.caller().require(Permission.of(Resource.EVENT, Access.WRITE, call.text("Name")));
    JsonNode sent =
        unknown.check(WireDecoder.decode(Shapes.of("Event"), Call.bytes(call.field("Payload"))));
    UUID id;
    try {
      id = UUID.fromString(sent.path("ID").asString(""));
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "the ID of the event is not a UUID", e);
    }
    var event =
        new UserEvent(
            id,
            call.required("Name"),
            Call.bytes(sent.path("p")),
            sent.path("nf").asString(""),
            sent.path("sf").asString(""),
            sent.path("tf").asString(""),
            0);
    return call.follow(call.agent().events().fire(event))
        .thenApply(_ -> Answer.meta(1, Answer.CURRENT));
  }

  private static CompletableFuture<ObjectNode> keyring(Call call) {
    KeyringAction action =
        switch (call.text("Operation")) {
          case "list" -> KeyringAction.LIST;
          case "install" -> KeyringAction.INSTALL;
          case "use" -> KeyringAction.USE;
          case "remove" -> KeyringAction.REMOVE;
          default -> throw call.unknown("Operation");
        };
    call.caller().require(action.permission());
    boolean lists = action == KeyringAction.LIST;
    var request =
        new KeyringRequest(
            action,
            lists ? "" : call.required("Key"),
            Math.clamp(WireDecoder.bits(call.field("RelayFactor")), -1, Integer.MAX_VALUE),
            call.flag("LocalOnly"),
            call.secret());
    return call.answer(call.agent().keyrings().runOrFail(request), KeyringReport.JSON.list()::write)
        .thenApply(answer -> lists ? answer.as("Responses") : answer.meta());
  }

  /// Agents of Consul 1.16 show how far each server lags. Only the leader knows that, and a stale
  /// read must work without one.
  private static CompletableFuture<JsonNode> raftConfiguration(Call call) {
    CompletableFuture<JsonNode> configuration =
        call.answer(call.run(new RaftOperations.Configuration()), RaftConfiguration.JSON::write)
            .thenApply(Answer::tree);
    if (call.flag("AllowStale") || !call.isAtLeast(ConsulRelease.line(16))) {
      return configuration;
    }
    return configuration.thenCompose(reply ->
        call.run(new AutopilotOperations.Health())
            .thenApply(health -> withLastIndexes(reply, health)));
  }

  private static JsonNode withLastIndexes(JsonNode configuration, ClusterHealth health) {
    for (JsonNode peer : configuration.path("Servers")) {
      health.servers().stream()
          .filter(server -> server.id().equals(peer.path("ID").asString("")))
          .forEach(server -> ((ObjectNode) peer).put("LastIndex", server.lastIndex()));
    }
    return configuration;
  }

  private static CompletableFuture<JsonNode> configure(Call call) {
    OptionalLong expectedIndex =
        call.flag("CAS")
            ? OptionalLong.of(WireDecoder.bits(call.field("Config").path("ModifyIndex")))
            : OptionalLong.empty();
    var config = call.decode(call.fields("Config"), AutopilotJson.CONFIG::read);
    return call.run(
        new AutopilotOperations.Configure(config, expectedIndex), JsonTypes.FLAG::write);
  }

  private static JsonNode health(JsonNode health) {
    for (JsonNode server : health.path("Servers")) {
      int status = SERF_STATES.indexOf(server.path("SerfStatus").asString(""));
      ((ObjectNode) server).put("SerfStatus", Math.max(0, status));
    }
    return health;
  }

  /// The mapping has the fields of a server side by side; the shapes of the three groups select
  /// theirs.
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

package org.consulkv.consulrpc.method;

import static org.consulkv.consulrpc.api.HttpEquivalent.delete;
import static org.consulkv.consulrpc.api.HttpEquivalent.get;
import static org.consulkv.consulrpc.api.HttpEquivalent.post;
import static org.consulkv.consulrpc.api.HttpEquivalent.put;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consulrpc.api.HttpEquivalent;
import org.consulkv.consulrpc.route.InternalRoutes;
import org.consulkv.consulrpc.wire.JsonBody;
import org.consulkv.consulrpc.wire.Shape;
import org.consulkv.consulrpc.wire.Shapes;
import org.consulkv.http.connect.IntentionRoutes;
import org.consulkv.state.catalog.Service;

/// Intentions, discovery chains and the certificate authority, and the lists from which an agent
/// configures gateways and answers its web interface.
final class MeshMethods {
  private static final String INTENTIONS = "/v1/connect/intentions";
  private static final String EXACT = INTENTIONS + "/exact";
  private static final String CA = "/v1/connect/ca/";
  private static final String UI = "/v1/internal/ui/";

  private MeshMethods() {}

  static void addTo(Methods methods) {
    addIntentions(methods);
    methods.on("DiscoveryChain.Get", call -> call.read(chain(call)).thenApply(Answer::inline));
    methods.on("ConnectCA.Roots", call -> call.read(get(CA + "roots")).thenApply(Answer::inline));
    methods.plain("ConnectCA.ConfigurationGet", call -> call.read(get(CA + "configuration")));
    methods.silent(
        "ConnectCA.ConfigurationSet",
        call -> call.send(put(CA + "configuration"), call.fields("Config")));
    addDumps(methods);
    addFederationStates(methods);
  }

  private static void addIntentions(Methods methods) {
    methods.withBodies().on("Intention.Apply", MeshMethods::changeIntention);
    methods.on(
        "Intention.List",
        call ->
            call.read(get(INTENTIONS))
                .thenApply(answer -> answer.as("Intentions").put("DataOrigin", "config")));
    methods.on(
        "Intention.Get",
        call ->
            call.send(
                    call.withOptions(
                        call.text("IntentionID").isEmpty()
                            ? between(get(EXACT), call.field("Exact"))
                            : get(INTENTIONS + "/").named(call.text("IntentionID"))))
                .thenApply(answer -> inList(answer, "Intentions")));
    methods.on("Intention.Match", MeshMethods::match);
    methods.plain(
        "Intention.Check",
        call ->
            call.read(
                between(get(INTENTIONS + "/check"), call.field("Check"))
                    .with("source-type", call.field("Check").path("SourceType").asText())));
  }

  private static CompletableFuture<JsonNode> changeIntention(Call call) {
    ObjectNode intention = call.fields("Intention");
    JsonNode id = intention.path("ID");
    String byId = "/" + id.asText();
    return switch (call.text("Op")) {
      case "create" -> call.send(post(INTENTIONS), intention).thenApply(it -> it.tree().path("ID"));
      case "update" -> call.send(put(INTENTIONS).named(byId), intention).thenApply(_ -> id);
      case "upsert" -> call.send(between(put(EXACT), intention), intention).thenApply(_ -> id);
      case "delete" ->
          call.send(
                  id.isMissingNode()
                      ? between(delete(EXACT), intention)
                      : delete(INTENTIONS).named(byId))
              .thenApply(_ -> id);
      default -> throw call.unknown("Op");
    };
  }

  private static HttpEquivalent between(HttpEquivalent request, JsonNode ends) {
    return request
        .always("source", qualified(ends.path("SourceNS"), ends.path("SourceName")))
        .always("destination", qualified(ends.path("DestinationNS"), ends.path("DestinationName")));
  }

  /// Keeps the namespace, so that the API refuses another one than the default.
  private static String qualified(JsonNode namespace, JsonNode name) {
    return (namespace.isMissingNode() ? "" : namespace.asText() + "/") + name.asText();
  }

  /// The API answers with a map by name, and the agent expects a list in the order of its request.
  private static CompletableFuture<ObjectNode> match(Call call) {
    HttpEquivalent request =
        get(INTENTIONS + "/match").with("by", call.field("Match").path("Type").asText());
    List<String> names = new ArrayList<>();
    for (JsonNode entry : call.field("Match").path("Entries")) {
      names.add(qualified(entry.path("Namespace"), entry.path("Name")));
      request.always("name", names.getLast());
    }
    if (names.size() > IntentionRoutes.MAX_MATCH_NAMES) {
      throw Call.refused("Entries: more than " + IntentionRoutes.MAX_MATCH_NAMES + " names");
    }
    return call.read(request)
        .thenApply(answer -> {
          Map<String, Bytes> byName = answer.body().parts(new Shape.ListOf(Shapes.of("Intention")));
          ObjectNode reply = answer.meta();
          names.forEach(name -> reply.withArrayProperty("Matches").addPOJO(byName.get(name)));
          return reply;
        });
  }

  private static HttpEquivalent chain(Call call) {
    return post("/v1/discovery-chain/")
        .named(call.text("Name"))
        .with("compile-dc", call.text("EvaluateInDatacenter"))
        .body(
            JsonBody.print(
                call.only("OverrideProtocol", "OverrideConnectTimeout", "OverrideMeshGateway")));
  }

  private static void addDumps(Methods methods) {
    methods.read("Internal.NodeDump", "Dump", _ -> get(UI + "nodes"));
    methods.on(
        "Internal.NodeInfo",
        call ->
            call.read(get(UI + "node/").named(call.text("Node")))
                .thenApply(answer -> inList(answer, "Dump")));
    methods.on(
        "Internal.ServiceDump",
        call ->
            call.read(
                    call.flag("UseServiceKind")
                        ? ofKind(call.text("ServiceKind"))
                        : get(InternalRoutes.SERVICE_DUMP))
                .thenApply(Answer::inline));
    methods.read(
        "Internal.GatewayServiceDump",
        "Dump",
        call -> ofService(call, InternalRoutes.GATEWAY_DUMP));
    methods.read(
        "Internal.GatewayIntentions",
        "Intentions",
        call ->
            get(UI + "gateway-intentions/")
                .named(call.field("Match").path("Entries").path(0).path("Name").asText()));
    methods.on(
        "Internal.ServiceTopology",
        call -> call.read(ofService(call, InternalRoutes.TOPOLOGY)).thenApply(Answer::inline));
    methods.read(
        "Internal.IntentionUpstreams",
        "Services",
        call -> ofService(call, InternalRoutes.CALLABLE));
  }

  /// There is no federation through mesh gateways, so a datacenter knows only its own state.
  private static void addFederationStates(Methods methods) {
    methods.on(
        "FederationState.Get",
        call ->
            gateways(call)
                .thenApply(answer ->
                    call.text("TargetDatacenter").equals(call.datacenter())
                        ? answer.meta().set("State", state(call, answer))
                        : answer.meta()));
    methods.on(
        "FederationState.List",
        call ->
            gateways(call)
                .thenApply(answer -> {
                  ObjectNode reply = answer.meta();
                  reply.putArray("States").add(state(call, answer));
                  return reply;
                }));
    methods.on(
        "FederationState.ListMeshGateways",
        call ->
            gateways(call)
                .thenApply(answer -> {
                  ObjectNode reply = answer.meta();
                  ObjectNode byDatacenter = reply.putObject("DatacenterNodes");
                  JsonNode gateways = answer.tree().path("Nodes");
                  if (!gateways.isEmpty()) {
                    byDatacenter.set(call.datacenter(), gateways);
                  }
                  return reply;
                }));
  }

  private static CompletableFuture<Answer> gateways(Call call) {
    return call.read(ofKind(Service.MESH_GATEWAY));
  }

  private static JsonNode state(Call call, Answer gateways) {
    return Call.object()
        .put("Datacenter", call.datacenter())
        .put("CreateIndex", 1)
        .put("ModifyIndex", gateways.head().index())
        .put("PrimaryModifyIndex", gateways.head().index())
        .set("MeshGateways", gateways.tree().path("Nodes"));
  }

  private static HttpEquivalent ofKind(String kind) {
    return get(InternalRoutes.SERVICE_DUMP).always("kind", kind);
  }

  private static HttpEquivalent ofService(Call call, String path) {
    return get(path).named(call.text("ServiceName"));
  }

  private static ObjectNode inList(Answer answer, String field) {
    ObjectNode reply = answer.meta();
    if (!answer.isMissing()) {
      reply.putArray(field).add(answer.value());
    }
    return reply;
  }
}

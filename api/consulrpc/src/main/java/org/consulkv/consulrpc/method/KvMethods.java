package org.consulkv.consulrpc.method;

import static org.consulkv.consulrpc.api.HttpEquivalent.delete;
import static org.consulkv.consulrpc.api.HttpEquivalent.get;
import static org.consulkv.consulrpc.api.HttpEquivalent.put;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consulrpc.api.HttpEquivalent;
import org.consulkv.consulrpc.wire.JsonBody;
import org.consulkv.http.route.ApiConfig;

/// Keys, transactions and sessions.
final class KvMethods {
  private static final String KV = "/v1/kv/";

  private KvMethods() {}

  static void addTo(Methods methods, ApiConfig limits) {
    methods.read("KVS.Get", "Entries", call -> entries(call, "Key"));
    methods.read("KVS.List", "Entries", call -> entries(call, "Key").with("recurse", true));
    methods.read(
        "KVS.ListKeys",
        "Keys",
        call ->
            entries(call, "Prefix").with("keys", true).with("separator", call.text("Seperator")));
    methods.accepting(limits.maxValueBytes()).plain("KVS.Apply", call -> call.send(write(call)));

    Methods transactions = methods.accepting(limits.maxTxnBytes());
    transactions.on("Txn.Apply", call -> transaction(call, put("/v1/txn")));
    transactions.on("Txn.Read", call -> transaction(call, call.withOptions(put("/v1/txn"))));

    methods.on("Session.Apply", KvMethods::changeSession);
    methods.read("Session.Get", "Sessions", call -> get("/v1/session/info/").named(session(call)));
    methods.read("Session.List", "Sessions", _ -> get("/v1/session/list"));
    methods.read(
        "Session.NodeSessions",
        "Sessions",
        call -> get("/v1/session/node/").named(call.text("Node")));
    methods.on(
        "Session.Renew",
        call ->
            call.send(put("/v1/session/renew/").named(session(call)), it -> it.status() == 404)
                .thenApply(answer -> answer.as("Sessions")));
  }

  private static HttpEquivalent entries(Call call, String field) {
    return get(KV).named(Call.bytes(call.field(field)));
  }

  private static HttpEquivalent write(Call call) {
    JsonNode entry = call.field("DirEnt");
    Bytes key = Call.bytes(entry.path("Key"));
    String index = Call.number(entry.path("ModifyIndex"));
    String session = entry.path("Session").asText();
    HttpEquivalent put =
        put(KV)
            .named(key)
            .with("flags", entry.path("Flags").asText())
            .body(Call.bytes(entry.path("Value")));
    return switch (call.text("Op")) {
      case "set" -> put;
      case "cas" -> put.always("cas", index);
      case "lock" -> put.always("acquire", session);
      case "unlock" -> put.always("release", session);
      case "delete" -> delete(KV).named(key);
      case "delete-cas" -> delete(KV).named(key).always("cas", index);
      case "delete-tree" -> delete(KV).named(key).with("recurse", true);
      default -> throw call.unknown("Op");
    };
  }

  /// A transaction that was rolled back has `Errors`, and is no failure.
  private static CompletableFuture<ObjectNode> transaction(Call call, HttpEquivalent request) {
    ArrayNode operations = JsonNodeFactory.instance.arrayNode();
    for (JsonNode step : call.field("Ops")) {
      if (step.has("Session") || step.has("Intention")) {
        throw Call.refused("a transaction cannot contain sessions or intentions");
      }
      if (step.path("KV") instanceof ObjectNode kv
          && kv.remove("DirEnt") instanceof ObjectNode entry) {
        kv.set("Index", entry.get("ModifyIndex"));
        kv.setAll(entry.retain("Key", "Value", "Flags", "Session"));
      }
      operations.add(step);
    }
    return call.send(request.body(JsonBody.print(operations)), it -> it.status() == 409)
        .thenApply(Answer::inline);
  }

  private static String session(Call call) {
    return call.text("SessionID").isEmpty() ? call.text("Session") : call.text("SessionID");
  }

  private static CompletableFuture<JsonNode> changeSession(Call call) {
    ObjectNode session = call.fields("Session");
    return switch (call.text("Op")) {
      case "create" ->
          call.send(put("/v1/session/create"), withoutDefaults(session))
              .thenApply(answer -> answer.tree().path("ID"));
      case "destroy" ->
          call.send(put("/v1/session/destroy/").named(session.path("ID").asText()))
              .thenApply(_ -> NullNode.getInstance());
      default -> throw call.unknown("Op");
    };
  }

  /// The agent has applied the defaults of the API, so a missing field means none. The API would
  /// ignore `Checks` without `NodeChecks`.
  private static ObjectNode withoutDefaults(ObjectNode session) {
    if (session.path("NodeChecks").isEmpty() && !session.path("Checks").isEmpty()) {
      session.set("NodeChecks", session.remove("Checks"));
    }
    session.set("NodeChecks", session.get("NodeChecks"));
    return session.put("LockDelay", session.path("LockDelay").asLong() + "ns");
  }
}

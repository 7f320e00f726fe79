package org.consulkv.consulrpc.method;

import static org.consulkv.consulrpc.api.HttpEquivalent.delete;
import static org.consulkv.consulrpc.api.HttpEquivalent.get;
import static org.consulkv.consulrpc.api.HttpEquivalent.put;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.base.text.Excerpts;
import org.consulkv.consulrpc.api.HttpEquivalent;
import org.consulkv.consulrpc.route.InternalRoutes;
import org.consulkv.consulrpc.wire.Shape;
import org.consulkv.consulrpc.wire.Shapes;
import org.consulkv.consulrpc.wire.WireDecoder;
import org.consulkv.consulrpc.wire.WireEncoder;
import org.consulkv.state.configentry.ConfigEntry;
import org.jspecify.annotations.Nullable;

/// Configuration entries. Their bodies are byte strings with further MessagePack values inside, and
/// an entry of the kind `proxy-defaults` is in a byte string of its own.
final class ConfigMethods {
  private static final String CONFIG = "/v1/config/";

  /// The field in which agents of Consul 1.16 name upstreams.
  private static final String BY_SERVICE_NAME = "UpstreamServiceNames";

  private ConfigMethods() {}

  static void addTo(Methods methods) {
    methods
        .withBodies()
        .on(
            "ConfigEntry.Apply",
            ConfigMethods::request,
            call -> apply(call).thenApply(Answer::value));
    methods.on(
        "ConfigEntry.Delete",
        ConfigMethods::request,
        call ->
            call.send(
                    delete(CONFIG)
                        .named(kind(call) + "/" + name(call))
                        .with("cas", indexToDelete(call)))
                .thenApply(answer -> deleted(call, answer)));
    methods.on(
        "ConfigEntry.Get",
        call -> {
          if (call.text("Name").isEmpty()) {
            throw Call.refused("Name: must not be empty");
          }
          return call.read(get(CONFIG).named(kind(call) + "/" + call.text("Name")))
              .thenApply(answer -> one(kind(call), answer));
        });
    methods.on(
        "ConfigEntry.List",
        call ->
            call.read(get(CONFIG).named(call.text("Kind").isEmpty() ? "" : kind(call)))
                .thenApply(answer -> list(call.text("Kind"), answer)));
    methods.on("ConfigEntry.ResolveServiceConfig", ConfigMethods::resolve);
  }

  /// Returns the request with the fields `Kind` and `Entry`.
  private static JsonNode request(Bytes encoded) {
    List<@Nullable Object> parts =
        WireDecoder.values(bytes(WireDecoder.values(encoded, 1).getFirst()), 2);
    String kind = bytes(parts.getFirst()).toUtf8();
    if (!(parts.get(1) instanceof MsgMap map)) {
      throw Call.refused("malformed request: the body has the wrong type");
    }
    Object entry = map.entries().get("Entry");
    var request = (ObjectNode) WireDecoder.convert(Shapes.of("ConfigEntry.Apply.request"), "", map);
    request.set(
        "Entry",
        entry instanceof Bytes wrapped
            ? WireDecoder.decode(shape(kind), wrapped)
            : WireDecoder.convert(shape(kind), "Entry", entry));
    return request.put("Kind", kind);
  }

  private static Bytes bytes(@Nullable Object value) {
    if (value instanceof Bytes bytes) {
      return bytes;
    }
    throw Call.refused("malformed request: the body has the wrong type");
  }

  /// The names of the other shapes begin with a capital letter.
  private static Shape shape(String kind) {
    return Shapes.find(kind)
        .filter(_ -> Character.isLowerCase(kind.charAt(0)))
        .orElseThrow(() -> Call.refused("invalid config entry kind: " + Excerpts.ends(kind, 64)));
  }

  private static String kind(Call call) {
    Shape _ = shape(call.text("Kind"));
    return call.text("Kind");
  }

  /// The only entry of the kind `mesh` has no field for its name.
  private static String name(Call call) {
    return call.text("Kind").equals("mesh") ? "mesh" : call.field("Entry").path("Name").asText();
  }

  private static String index(Call call) {
    return Call.number(call.field("Entry").path("ModifyIndex"));
  }

  private static String indexToDelete(Call call) {
    return switch (call.text("Op")) {
      case "", "delete" -> "";
      case "delete-cas" -> index(call);
      default -> throw call.unknown("Op");
    };
  }

  private static CompletableFuture<Answer> apply(Call call) {
    HttpEquivalent request =
        switch (call.text("Op")) {
          case "", "upsert" -> put("/v1/config");
          case "upsert-cas" -> put("/v1/config").always("cas", index(call));
          default -> throw call.unknown("Op");
        };
    ObjectNode entry = call.fields("Entry").put("Kind", kind(call));
    return call.send(request, entry.remove(List.of("CreateIndex", "ModifyIndex")));
  }

  /// Only agents that send `delete-cas` know the field `Deleted`.
  private static JsonNode deleted(Call call, Answer answer) {
    return call.text("Op").equals("delete-cas")
        ? new POJONode(
            new MsgWriter().map(1).text("Deleted").bool(answer.tree().asBoolean()).toBytes())
        : NullNode.getInstance();
  }

  private static JsonNode one(String kind, Answer answer) {
    Bytes meta = WireEncoder.encode(Shapes.of("ReadMeta"), answer.meta());
    var out = new MsgWriter();
    if (answer.isMissing()) {
      out.text("");
    } else {
      out.text(kind).append(entry(kind, answer.body().encoded(shape(kind))));
    }
    return wrapped(out.append(meta).toBytes());
  }

  /// @param kind empty for all kinds; an agent can decode such a list only if it is empty
  private static JsonNode list(String kind, Answer answer) {
    Collection<Bytes> entries =
        kind.isEmpty() && answer.body().parts(Shape.Scalar.ANY).isEmpty()
            ? List.of()
            : answer.body().parts(shape(kind)).values();
    var list = new MsgWriter().array(entries.size());
    entries.forEach(entry -> list.append(entry(kind, entry)));
    ObjectNode reply = answer.meta().put("Kind", kind).putPOJO("Entries", list.toBytes());
    return wrapped(
        new MsgWriter()
            .integer(entries.size())
            .text(kind)
            .append(WireEncoder.encode(Shapes.of("ConfigEntry.List.reply"), reply))
            .toBytes());
  }

  private static Bytes entry(String kind, Bytes encoded) {
    return kind.equals(ConfigEntry.PROXY_DEFAULTS)
        ? new MsgWriter().raw(encoded).toBytes()
        : encoded;
  }

  private static JsonNode wrapped(Bytes values) {
    return new POJONode(new MsgWriter().raw(values).toBytes());
  }

  /// Agents of different releases name the upstreams in different fields, and expect them back in
  /// the corresponding one.
  private static CompletableFuture<JsonNode> resolve(Call call) {
    HttpEquivalent request =
        get(InternalRoutes.SERVICE_CONFIG)
            .named(call.text("Name"))
            .with("mode", call.text("Mode"))
            .with("gateway", call.field("MeshGateway").path("Mode").asText());
    call.field("Upstreams").forEach(name -> request.always("upstream", name.asText()));
    call.field("UpstreamIDs").forEach(id -> request.always("upstream", id.path("ID").asText()));
    for (JsonNode upstream : call.field(BY_SERVICE_NAME)) {
      if (upstream.path("Peer").asText().isEmpty()) {
        request.always("upstream", upstream.at("/ServiceName/Name").asText());
      }
    }
    return call.read(request).thenApply(answer -> resolved(call, answer));
  }

  private static JsonNode resolved(Call call, Answer answer) {
    ObjectNode reply = answer.meta().setAll((ObjectNode) answer.tree());
    var shape = (Shape.Struct) Shapes.of("ConfigEntry.ResolveServiceConfig.reply");
    if (!call.field("Upstreams").isEmpty()) {
      return wrapped(WireEncoder.encode(shape, reply));
    }
    boolean byName = WireDecoder.decode(Shape.Scalar.ANY, call.encoded()).has(BY_SERVICE_NAME);
    for (Map.Entry<String, JsonNode> each : reply.remove("UpstreamConfigs").properties()) {
      ObjectNode element =
          reply.withArrayProperty(byName ? "UpstreamConfigs" : "UpstreamIDConfigs").addObject();
      element.set("Config", each.getValue());
      ObjectNode upstream = element.putObject("Upstream");
      (byName ? upstream.putObject("ServiceName") : upstream)
          .put(byName ? "Name" : "ID", each.getKey());
    }
    return wrapped(
        WireEncoder.encode(
            byName ? shape.with("UpstreamConfigs", Shape.Scalar.ANY) : shape, reply));
  }
}

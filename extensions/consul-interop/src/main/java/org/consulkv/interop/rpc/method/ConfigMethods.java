package org.consulkv.interop.rpc.method;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.base.text.Excerpts;
import org.consulkv.config.definition.ProxyDefaults;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.Shapes;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.interop.rpc.wire.WireEncoder;
import org.consulkv.mesh.configentry.ConfigAnswers;
import org.consulkv.mesh.configentry.ConfigEntries;
import org.consulkv.mesh.configentry.ConfigOperations;
import org.consulkv.mesh.configentry.ConfigSelectors;
import org.consulkv.server.discovery.catalog.ProxyDefaultsRead;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.format.json.ConfigJson;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonType.Writer;
import org.consulkv.state.configentry.ConfigEntry;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.POJONode;

/// Configuration entries. Their bodies are byte strings with further MessagePack values inside, and
/// an entry of the kind `proxy-defaults` is in a byte string of its own.
final class ConfigMethods {

  /// The field in which agents of Consul 1.15 and later name upstreams.
  private static final String BY_SERVICE_NAME = "UpstreamServiceNames";

  private static final Writer<ConfigEntry> ENTRY =
      (json, entry) -> ConfigJson.entry(json, ConfigAnswers.of(entry));
  private static final Writer<Optional<ConfigEntry>> ONE = Answer.orNil(ENTRY);
  private static final Writer<List<ConfigEntry>> LIST =
      (json, entries) -> {
        json.writeStartArray();
        for (ConfigEntry entry : entries) {
          ENTRY.write(json, entry);
        }
        json.writeEndArray();
      };

  /// Writes the defaults that an agent merges into the registration of a proxy or gateway.
  ///
  /// @param service the one that the proxy is for
  /// @param mode of the proxy as it was registered
  /// @param gateway the mode in which the proxy uses mesh gateways, as it was registered
  private record Defaults(String service, List<String> upstreams, String mode, String gateway)
      implements Writer<List<ConfigEntry>> {
    @Override
    public void write(JsonGenerator json, List<ConfigEntry> entries) {
      Json.value(json, ProxyDefaults.of(entries).resolve(service, upstreams, mode, gateway));
    }
  }

  private ConfigMethods() {}

  static void addTo(Methods methods) {
    methods
        .write("ConfigEntry.Apply", ConfigMethods::apply)
        .withBodies()
        .decodedBy(ConfigMethods::request);
    methods.write("ConfigEntry.Delete", ConfigMethods::delete).decodedBy(ConfigMethods::request);
    methods.query("ConfigEntry.Get", ConfigMethods::get);
    methods.query("ConfigEntry.List", ConfigMethods::list);
    methods.query("ConfigEntry.ResolveServiceConfig", ConfigMethods::resolve);
  }

  /// Proxies watch kinds that the store excludes. These have no entries.
  private static CompletableFuture<JsonNode> get(Call call) {
    String kind = call.text("Kind");
    return (ConfigEntries.isExcluded(kind)
            ? ExcludedFeatures.read(call)
            : call.read(new ConfigOperations.Get(kind(call), call.required("Name")), ONE))
        .thenApply(answer -> one(call, kind, answer));
  }

  private static CompletableFuture<JsonNode> list(Call call) {
    String kind = call.text("Kind");
    if (kind.isEmpty() || ConfigEntries.isExcluded(kind)) {
      return ExcludedFeatures.read(call).thenApply(answer -> list(kind, answer, List.of()));
    }
    Shape shape = call.shape(kind(call));
    return call.read(new ConfigOperations.OfKind(kind, call.filter(ConfigSelectors.of(kind))), LIST)
        .thenApply(answer -> list(kind, answer, answer.body().parts(shape).values()));
  }

  /// Returns the request with the fields `Kind` and `Entry`.
  private static JsonNode request(Bytes encoded) {
    List<@Nullable Object> parts =
        WireDecoder.values(bytes(WireDecoder.values(encoded, 1).getFirst()), 2);
    String kind = bytes(parts.getFirst()).toUtf8();
    if (!(parts.get(1) instanceof MsgMap map)) {
      throw ApiException.refused("malformed request: the body has the wrong type");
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
    throw ApiException.refused("malformed request: the body has the wrong type");
  }

  /// The names of the other shapes begin with a capital letter.
  private static Shape shape(String kind) {
    ConfigEntries.refuseExcluded(kind);
    return Shapes.withAllFields(kind)
        .filter(_ -> Character.isLowerCase(kind.charAt(0)))
        .orElseThrow(
            () -> ApiException.refused("invalid config entry kind: " + Excerpts.ends(kind, 64)));
  }

  private static String kind(Call call) {
    Shape _ = shape(call.text("Kind"));
    return call.text("Kind");
  }

  /// The only entry of the kind `mesh` has no field for its name.
  private static String name(Call call) {
    return call.text("Kind").equals("mesh")
        ? "mesh"
        : Call.required(call.field("Entry").path("Name"), "Name");
  }

  private static long index(Call call) {
    return WireDecoder.bits(call.field("Entry").path("ModifyIndex"));
  }

  private static CompletableFuture<JsonNode> apply(Call call) {
    OptionalLong expectedIndex =
        switch (call.text("Op")) {
          case "", "upsert" -> OptionalLong.empty();
          case "upsert-cas" -> OptionalLong.of(index(call));
          default -> throw call.unknown("Op");
        };
    ObjectNode fields =
        call.fields("Entry").put("Kind", kind(call)).remove(List.of("CreateIndex", "ModifyIndex"));
    try {
      ConfigEntry entry = ConfigEntries.parse(ConfigJson.read(call.document(fields)));
      return call.run(new ConfigOperations.Put(entry, expectedIndex))
          .thenApply(BooleanNode::valueOf);
    } catch (JsonDecodeException e) {
      throw Call.malformed(e);
    }
  }

  /// Only agents that send `delete-cas` know the field `Deleted`.
  private static CompletableFuture<JsonNode> delete(Call call) {
    var delete = new ConfigOperations.Delete(kind(call), name(call));
    return switch (call.text("Op")) {
      case "", "delete" -> call.run(delete).thenApply(Answer::nothing);
      case "delete-cas" ->
          call.run(new ConfigOperations.CompareAndDelete(delete, index(call)))
              .thenApply(deleted ->
                  new POJONode(new MsgWriter().map(1).text("Deleted").bool(deleted).toBytes()));
      default -> throw call.unknown("Op");
    };
  }

  private static JsonNode one(Call call, String kind, Answer answer) {
    Bytes meta = WireEncoder.encode(Shapes.of("ReadMeta"), answer.meta());
    var out = new MsgWriter();
    if (answer.isMissing()) {
      out.text("");
    } else {
      out.text(kind).append(entry(kind, answer.body().encoded(call.shape(kind))));
    }
    return wrapped(out.append(meta).toBytes());
  }

  private static JsonNode list(String kind, Answer answer, Collection<Bytes> entries) {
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
    List<String> upstreams = new ArrayList<>(Call.texts(call.field("Upstreams")));
    call.field("UpstreamIDs").forEach(id -> upstreams.add(id.path("ID").asString("")));
    call.field(BY_SERVICE_NAME)
        .forEach(it -> upstreams.add(it.at("/ServiceName/Name").asString("")));
    var defaults =
        new Defaults(
            call.required("Name"),
            List.copyOf(upstreams),
            call.text("Mode"),
            call.field("MeshGateway").path("Mode").asString(""));
    return call.read(
            new ProxyDefaultsRead.OfService(defaults.service(), defaults.upstreams()), defaults)
        .thenApply(answer -> resolved(call, answer));
  }

  private static JsonNode resolved(Call call, Answer answer) {
    ObjectNode reply = answer.meta().setAll((ObjectNode) answer.tree());
    boolean byName = call.hasKey(BY_SERVICE_NAME);
    Shape shape =
        byName
            ? call.shape("ResolvedByName", ConsulRelease.line(15))
            : call.shape("ConfigEntry.ResolveServiceConfig.reply");
    if (!byName && !call.field("Upstreams").isEmpty()) {
      return wrapped(WireEncoder.encode(shape, reply));
    }

    for (Map.Entry<String, JsonNode> each : reply.remove("UpstreamConfigs").properties()) {
      ObjectNode element =
          reply.withArrayProperty(byName ? "UpstreamConfigs" : "UpstreamIDConfigs").addObject();
      element.set("Config", each.getValue());
      ObjectNode upstream = element.putObject("Upstream");
      (byName ? upstream.putObject("ServiceName") : upstream)
          .put(byName ? "Name" : "ID", each.getKey());
    }
    return wrapped(WireEncoder.encode(shape, reply));
  }
}

package org.consulkv.node.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.checks.CheckDefinition;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.CheckStatus;
import org.consulkv.config.definition.CheckDefinitionReader;
import org.consulkv.config.definition.CheckJson;
import org.consulkv.config.definition.DefinitionFields;
import org.consulkv.config.definition.JsonFields;
import org.consulkv.config.definition.MeshDefinitionReader;
import org.consulkv.config.definition.MeshJson;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.catalog.ServiceBuilder;
import org.jspecify.annotations.Nullable;

/// The JSON of saved services, checks and heartbeats, in Consul's format.
final class SavedJson {
  private static final JsonFactory FACTORY = new JsonFactory();

  private SavedJson() {}

  /// The last heartbeat of a TTL check.
  ///
  /// @param expires when it becomes invalid, in seconds since 1970
  record Heartbeat(String checkId, CheckStatus status, String output, long expires) {}

  private interface Content {
    void write(JsonGenerator json) throws IOException;
  }

  private static byte[] bytes(Content content) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator json = FACTORY.createGenerator(out)) {
      json.writeStartObject();
      content.write(json);
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("writing JSON to memory", e);
    }
    return out.toByteArray();
  }

  private static JsonFields read(byte[] file) throws SyntaxException {
    return new JsonFields(JsonSyntaxParser.parse(new String(file, UTF_8)));
  }

  static byte[] service(LocalService saved) {
    Service service = saved.service().withMesh(saved.registered());
    return bytes(json -> {
      json.writeStringField("Token", saved.token());
      json.writeObjectFieldStart("Service");
      json.writeStringField("Kind", service.kind());
      json.writeStringField("ID", service.id());
      json.writeStringField("Service", service.name());
      texts(json, "Tags", service.tags());
      json.writeStringField("Address", service.address());
      addresses(json, service.taggedAddresses());
      if (service.meta() != null) {
        json.writeObjectFieldStart("Meta");
        for (Map.Entry<String, String> pair : service.meta().entrySet()) {
          json.writeStringField(pair.getKey(), pair.getValue());
        }
        json.writeEndObject();
      }
      json.writeNumberField("Port", service.port());
      json.writeStringField("SocketPath", service.socketPath());
      json.writeObjectFieldStart("Weights");
      json.writeNumberField("Passing", service.weights().passing());
      json.writeNumberField("Warning", service.weights().warning());
      json.writeEndObject();
      json.writeBooleanField("EnableTagOverride", service.enableTagOverride());
      if (!service.mesh().proxy().equals(Proxy.NONE)) {
        json.writeFieldName("Proxy");
        MeshJson.proxy(json, service.mesh().proxy(), false);
      }
      if (service.mesh().connectNative()) {
        json.writeObjectFieldStart("Connect");
        json.writeBooleanField("Native", true);
        json.writeEndObject();
      }
      json.writeEndObject();
      json.writeStringField("Source", "remote");
      if (saved.isSidecar()) {
        json.writeBooleanField("LocallyRegisteredAsSidecar", true);
      }
    });
  }

  private static void texts(JsonGenerator json, String name, @Nullable List<String> texts)
      throws IOException {
    if (texts != null) {
      json.writeArrayFieldStart(name);
      for (String text : texts) {
        json.writeString(text);
      }
      json.writeEndArray();
    }
  }

  private static void addresses(
      JsonGenerator json, @Nullable Map<String, Service.Address> addresses) throws IOException {
    if (addresses != null) {
      json.writeObjectFieldStart("TaggedAddresses");
      for (Map.Entry<String, Service.Address> entry : addresses.entrySet()) {
        json.writeObjectFieldStart(entry.getKey());
        json.writeStringField("Address", entry.getValue().address());
        json.writeNumberField("Port", entry.getValue().port());
        json.writeEndObject();
      }
      json.writeEndObject();
    }
  }

  /// Reads a service; empty if the file contains none.
  static Optional<LocalService> service(byte[] file, String node) throws SyntaxException {
    JsonFields saved = read(file);
    JsonFields fields = saved.object("Service");
    if (fields == null || fields.text("ID").isEmpty()) {
      return Optional.empty();
    }
    JsonFields weights = fields.object("Weights");
    Service service =
        new ServiceBuilder()
            .node(node)
            .id(fields.text("ID"))
            .name(fields.text("Service"))
            .kind(fields.text("Kind"))
            .tags(fields.texts("Tags"))
            .address(fields.text("Address"))
            .taggedAddresses(addresses(fields))
            .meta(fields.textMap("Meta"))
            .port(fields.integer("Port"))
            .socketPath(fields.text("SocketPath"))
            .weights(
                weights == null
                    ? Service.Weights.EQUAL
                    : new Service.Weights(weights.integer("Passing"), weights.integer("Warning")))
            .enableTagOverride(fields.flag("EnableTagOverride"))
            .mesh(MeshDefinitionReader.read(fields))
            .build();
    return Optional.of(
        new LocalService(
            service, saved.text("Token"), Origin.REMOTE, saved.flag("LocallyRegisteredAsSidecar")));
  }

  private static @Nullable Map<String, Service.Address> addresses(JsonFields fields) {
    if (!fields.has("TaggedAddresses")) {
      return null;
    }
    Map<String, Service.Address> addresses = new LinkedHashMap<>();
    for (Map.Entry<String, DefinitionFields<RuntimeException>> entry :
        fields.objectMap("TaggedAddresses").entrySet()) {
      DefinitionFields<RuntimeException> address = entry.getValue();
      addresses.put(
          entry.getKey(), new Service.Address(address.text("Address"), address.integer("Port")));
    }
    return addresses;
  }

  static byte[] check(LocalCheck saved) {
    Check check = saved.check();
    return bytes(json -> {
      json.writeObjectFieldStart("Check");
      json.writeStringField("CheckID", check.id());
      json.writeStringField("Name", check.name());
      json.writeStringField("Notes", check.notes());
      json.writeStringField("ServiceID", check.serviceId());
      json.writeStringField("ServiceName", check.serviceName());
      texts(json, "ServiceTags", check.serviceTags());
      json.writeStringField("Type", check.type());
      json.writeStringField("Interval", check.interval());
      json.writeStringField("Timeout", check.timeout());
      json.writeEndObject();
      json.writeFieldName("ChkType");
      if (saved.definition() == null) {
        json.writeNull();
      } else {
        CheckJson.write(json, saved.definition());
      }
      json.writeStringField("Token", saved.token());
      json.writeStringField("Source", "remote");
    });
  }

  /// Reads a check with the status critical; empty if the file contains none.
  static Optional<LocalCheck> check(byte[] file, String node) throws SyntaxException {
    JsonFields saved = read(file);
    JsonFields fields = saved.object("Check");
    if (fields == null || fields.text("CheckID").isEmpty()) {
      return Optional.empty();
    }
    Check check =
        new Check(
            node,
            fields.text("CheckID"),
            fields.text("Name"),
            CheckStatus.CRITICAL.text(),
            fields.text("Notes"),
            "",
            fields.text("ServiceID"),
            fields.text("ServiceName"),
            fields.texts("ServiceTags"),
            fields.text("Type"),
            fields.text("Interval"),
            fields.text("Timeout"),
            0,
            Check.Definition.NONE,
            0,
            0);
    JsonFields type = saved.object("ChkType");
    CheckDefinition definition =
        type == null || check.type().equals("maintenance")
            ? null
            : CheckDefinitionReader.read(type).toBuilder()
                .id(check.id())
                .name(check.name())
                .serviceId(check.serviceId())
                .build();
    return Optional.of(new LocalCheck(check, definition, saved.text("Token"), Origin.REMOTE));
  }

  static byte[] heartbeat(Heartbeat heartbeat) {
    return bytes(json -> {
      json.writeStringField("CheckID", heartbeat.checkId());
      json.writeStringField("Output", heartbeat.output());
      json.writeStringField("Status", heartbeat.status().text());
      json.writeNumberField("Expires", heartbeat.expires());
    });
  }

  static Heartbeat heartbeat(byte[] file) throws SyntaxException {
    JsonFields fields = read(file);
    return new Heartbeat(
        fields.text("CheckID"),
        CheckStatus.of(fields.text("Status")).orElse(CheckStatus.CRITICAL),
        fields.text("Output"),
        fields.whole("Expires"));
  }
}

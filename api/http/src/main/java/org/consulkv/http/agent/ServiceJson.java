package org.consulkv.http.agent;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.consulkv.config.definition.MeshJson;
import org.consulkv.server.catalog.MeshValidator;
import org.consulkv.server.json.Json;
import org.consulkv.state.catalog.Service;

/// Writes the JSON of local services.
///
/// @param datacenter the agent's datacenter
record ServiceJson(String datacenter) {
  private static final int HASH_BYTES = 8;

  void write(JsonGenerator json, Service service) throws IOException {
    write(json, service, "");
  }

  /// @param hash the value of `ContentHash`; empty to omit the field
  void write(JsonGenerator json, Service service, String hash) throws IOException {
    json.writeStartObject();
    if (!service.kind().isEmpty()) {
      json.writeStringField("Kind", service.kind());
    }
    json.writeStringField("ID", service.id());
    json.writeStringField("Service", service.name());
    json.writeArrayFieldStart("Tags");
    for (String tag : service.tags() == null ? List.<String>of() : service.tags()) {
      json.writeString(tag);
    }
    json.writeEndArray();
    json.writeObjectFieldStart("Meta");
    if (service.meta() != null) {
      for (Map.Entry<String, String> pair : service.meta().entrySet()) {
        json.writeStringField(pair.getKey(), pair.getValue());
      }
    }
    json.writeEndObject();
    json.writeNumberField("Port", service.port());
    json.writeStringField("Address", service.address());
    if (!service.socketPath().isEmpty()) {
      json.writeStringField("SocketPath", service.socketPath());
    }
    addresses(json, service);
    json.writeObjectFieldStart("Weights");
    json.writeNumberField("Passing", service.weights().passing());
    json.writeNumberField("Warning", service.weights().warning());
    json.writeEndObject();
    json.writeBooleanField("EnableTagOverride", service.enableTagOverride());
    if (MeshValidator.isProxyOrGateway(service)) {
      json.writeFieldName("Proxy");
      MeshJson.proxy(json, service.mesh().proxy(), false);
    }
    if (service.mesh().connectNative()) {
      json.writeObjectFieldStart("Connect");
      json.writeBooleanField("Native", true);
      json.writeEndObject();
    }
    if (!hash.isEmpty()) {
      json.writeStringField("ContentHash", hash);
    }
    json.writeStringField("Datacenter", datacenter);
    json.writeEndObject();
  }

  private static void addresses(JsonGenerator json, Service service) throws IOException {
    if (service.taggedAddresses() == null || service.taggedAddresses().isEmpty()) {
      return;
    }
    json.writeObjectFieldStart("TaggedAddresses");
    for (Map.Entry<String, Service.Address> entry : service.taggedAddresses().entrySet()) {
      json.writeObjectFieldStart(entry.getKey());
      json.writeStringField("Address", entry.getValue().address());
      json.writeNumberField("Port", entry.getValue().port());
      json.writeEndObject();
    }
    json.writeEndObject();
  }

  /// The hash of the service's definition.
  String hash(Service service) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      byte[] all = digest.digest(Json.bytes(false, json -> write(json, service)));
      return HexFormat.of().formatHex(all, 0, HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }

  /// Writes an object with all services by id.
  void map(JsonGenerator json, List<Service> services) throws IOException {
    json.writeStartObject();
    for (Service service : services) {
      json.writeFieldName(service.id());
      write(json, service);
    }
    json.writeEndObject();
  }
}

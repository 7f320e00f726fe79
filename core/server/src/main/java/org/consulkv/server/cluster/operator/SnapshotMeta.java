package org.consulkv.server.cluster.operator;

import java.io.IOException;
import java.util.List;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.server.format.json.Json;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// The content of `meta.json` in a snapshot archive, with Consul's field names.
///
/// @param id term, index and time of the snapshot
/// @param index the state's index
/// @param size size of `state.bin` in bytes
/// @param defaultPolicy `allow` or `deny`; not in Consul, which ignores it
public record SnapshotMeta(
    String id, long index, long term, List<Peer> peers, long size, String defaultPolicy) {
  private static final String DEFAULT_POLICY = "ACLDefaultPolicy";
  private static final JsonFactory JSON = new JsonFactory();

  public SnapshotMeta {
    peers = List.copyOf(peers);
  }

  /// Returns the default policy that a `meta.json` states; empty if it states none.
  static String defaultPolicyOf(String meta) throws IOException {
    try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), meta)) {
      json.nextToken();
      for (String name = json.nextName(); name != null; name = json.nextName()) {
        json.nextToken();
        if (name.equals(DEFAULT_POLICY)) {
          return json.getString();
        }
        json.skipChildren();
      }
      return "";
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  byte[] toJson() {
    return Json.bytes(false, this::write);
  }

  private void write(JsonGenerator json) {
    json.writeStartObject();
    json.writeNumberProperty("Version", 1);
    json.writeStringProperty("ID", id);
    json.writeNumberProperty("Index", index);
    json.writeNumberProperty("Term", term);
    json.writeObjectPropertyStart("Configuration");
    json.writeArrayPropertyStart("Servers");
    for (Peer peer : peers) {
      json.writeStartObject();
      json.writeNumberProperty("Suffrage", peer.voter() ? 0 : 1);
      json.writeStringProperty("ID", peer.id());
      json.writeStringProperty("Address", peer.address());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
    json.writeNumberProperty("ConfigurationIndex", 1);
    json.writeNumberProperty("Size", size);
    json.writeStringProperty(DEFAULT_POLICY, defaultPolicy);
    json.writeEndObject();
  }
}

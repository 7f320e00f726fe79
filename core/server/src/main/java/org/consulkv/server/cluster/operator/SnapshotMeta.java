package org.consulkv.server.cluster.operator;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.consulkv.ports.LogStatus.Peer;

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
    try (JsonParser json = JSON.createParser(meta)) {
      json.nextToken();
      for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
        json.nextToken();
        if (name.equals(DEFAULT_POLICY)) {
          return json.getText();
        }
        json.skipChildren();
      }
      return "";
    }
  }

  byte[] toJson() throws IOException {
    var out = new ByteArrayOutputStream();
    try (JsonGenerator json = JSON.createGenerator(out)) {
      json.writeStartObject();
      json.writeNumberField("Version", 1);
      json.writeStringField("ID", id);
      json.writeNumberField("Index", index);
      json.writeNumberField("Term", term);
      json.writeObjectFieldStart("Configuration");
      json.writeArrayFieldStart("Servers");
      for (Peer peer : peers) {
        json.writeStartObject();
        json.writeNumberField("Suffrage", peer.voter() ? 0 : 1);
        json.writeStringField("ID", peer.id());
        json.writeStringField("Address", peer.address());
        json.writeEndObject();
      }
      json.writeEndArray();
      json.writeEndObject();
      json.writeNumberField("ConfigurationIndex", 1);
      json.writeNumberField("Size", size);
      json.writeStringField(DEFAULT_POLICY, defaultPolicy);
      json.writeEndObject();
    }
    return out.toByteArray();
  }
}

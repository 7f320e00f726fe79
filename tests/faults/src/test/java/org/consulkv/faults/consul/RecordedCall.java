package org.consulkv.faults.consul;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// A request that was recorded between real agents of Consul.
///
/// @param body as [ConsulWire] represents it
public record RecordedCall(String method, JsonNode body) {
  private static final Path FILE =
      Path.of("../../app/src/test/resources/org/consulkv/app/consul-1.10.12-calls.tsv");

  public static final List<RecordedCall> ALL = read();

  private static List<RecordedCall> read() {
    try {
      return Files.readAllLines(FILE).stream()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split("\t", -1))
          .map(fields -> parse(fields[0], Bytes.owning(Base64.getDecoder().decode(fields[3]))))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static RecordedCall parse(String method, Bytes encoded) {
    JsonNode body = ConsulWire.decode(encoded).path(0);
    if (body.isString() && method.startsWith("ConfigEntry.")) {
      body = unwrapped(body);
      unwrap(body.path(ConsulWire.WRAPPED).path(1), "Entry");
    }
    unwrap(body, "Payload");
    limitWait(body);
    return new RecordedCall(method, body);
  }

  /// Makes a blocking query end after a millisecond.
  public static void limitWait(JsonNode body) {
    if (body instanceof ObjectNode object && object.has("MinQueryIndex")) {
      object.put("MaxQueryTime", 1_000_000);
    }
  }

  private static void unwrap(JsonNode parent, String field) {
    if (parent instanceof ObjectNode object && object.path(field).isString()) {
      object.set(field, unwrapped(object.path(field)));
    }
  }

  private static JsonNode unwrapped(JsonNode text) {
    return ConsulWire.object("{}")
        .set(ConsulWire.WRAPPED, ConsulWire.decode(ConsulWire.latin(text.stringValue())));
  }

  /// A copy of the body with another token.
  public JsonNode withToken(String token) {
    JsonNode copy = body.deepCopy();
    for (JsonNode parent : copy.findParents("Token")) {
      if (parent.has("Datacenter")) {
        ((ObjectNode) parent).put("Token", token);
      }
    }
    return copy;
  }
}

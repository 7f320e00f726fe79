package org.consulkv.faults.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.consulkv.faults.kv.Kv.FencedWrite;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Reads and writes the JSON of the key-value and transaction endpoints.
public final class KvJson {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private KvJson() {}

  static List<Entry> entries(String json) {
    var entries = new ArrayList<Entry>();
    tree(json).forEach(node -> entries.add(entry(node)));
    return entries;
  }

  static List<Entry> transactionResults(String json) {
    var entries = new ArrayList<Entry>();
    tree(json).path("Results").forEach(result -> entries.add(entry(result.path("KV"))));
    return entries;
  }

  static List<Entry> versions(String json) {
    return tree(json).findValues("KV").stream().map(KvJson::entry).toList();
  }

  static String sets(Map<String, String> values) {
    ArrayNode operations = MAPPER.createArrayNode();
    values.forEach((key, value) ->
        operations
            .addObject()
            .putObject("KV")
            .put("Verb", "set")
            .put("Key", key)
            .put("Value", Base64.getEncoder().encodeToString(value.getBytes(UTF_8))));
    return operations.toString();
  }

  static String conditionalSets(List<Entry> expected, Map<String, String> values) {
    ArrayNode operations = MAPPER.createArrayNode();
    for (Entry entry : expected) {
      String verb = entry.modifyIndex() == 0 ? "check-not-exists" : "check-index";
      operation(operations, verb, entry.key()).put("Index", entry.modifyIndex());
    }
    values.forEach(
        (key, value) -> operation(operations, "set", key).put("Value", value.getBytes(UTF_8)));
    return operations.toString();
  }

  static String boundSet(String key, String value, String binding) {
    ArrayNode operations = MAPPER.createArrayNode();
    operation(operations, "set", key)
        .put("Value", value.getBytes(UTF_8))
        .set("Binding", tree(binding));
    return operations.toString();
  }

  static String sync(Map<String, String> values, List<String> deleted) {
    ObjectNode body = MAPPER.createObjectNode();
    ArrayNode set = body.putArray("Set");
    values.forEach(
        (key, value) -> set.addObject().put("Key", key).put("Value", value.getBytes(UTF_8)));
    deleted.forEach(body.putArray("Delete")::add);
    return body.toString();
  }

  static String fenced(String lock, String session, String key, String value) {
    ArrayNode operations = MAPPER.createArrayNode();
    operation(operations, "check-session", lock).put("Session", session);
    operation(operations, "get", lock);
    operation(operations, "set", key)
        .put("Value", Base64.getEncoder().encodeToString(value.getBytes(UTF_8)));
    return operations.toString();
  }

  static FencedWrite fencedResult(String json) {
    JsonNode results = tree(json).path("Results");
    JsonNode lock = results.path(results.size() - 2).path("KV");
    JsonNode write = results.path(results.size() - 1).path("KV");
    return new FencedWrite(lock.path("LockIndex").asLong(), write.path("ModifyIndex").asLong());
  }

  /// @return a field of an object
  static String field(String json, String name) {
    return tree(json).path(name).asString();
  }

  /// @return a field of each object in an array
  static List<String> fields(String json, String name) {
    var values = new ArrayList<String>();
    tree(json).forEach(node -> values.add(node.path(name).asString()));
    return values;
  }

  private static ObjectNode operation(ArrayNode operations, String verb, String key) {
    return operations.addObject().putObject("KV").put("Verb", verb).put("Key", key);
  }

  public static Entry entry(JsonNode node) {
    String value = new String(Base64.getDecoder().decode(node.path("Value").asString("")), UTF_8);
    return new Entry(
        node.path("Key").asString(),
        value,
        node.path("CreateIndex").asLong(),
        node.path("ModifyIndex").asLong());
  }

  public static JsonNode tree(String json) {
    try {
      return MAPPER.readTree(json);
    } catch (JacksonException e) {
      throw new AssertionError("not JSON: " + json, e);
    }
  }
}

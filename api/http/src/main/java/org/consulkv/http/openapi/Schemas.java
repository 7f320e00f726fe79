package org.consulkv.http.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Translates the types of `types.txt` into JSON Schema.
final class Schemas {
  private final Map<String, TableRow> types = TableRow.readByName("types.txt");

  /// Adds the schemas of all named types.
  void addAllTo(ObjectNode components) {
    for (String name : types.keySet()) {
      addFields(components.putObject(name).put("type", "object").putObject("properties"), name);
    }
  }

  private void addFields(ObjectNode properties, String name) {
    List<String> words = named(name).words();
    for (String field : words.subList(1, words.size())) {
      if (field.startsWith("+")) {
        addFields(properties, field.substring(1));
      } else {
        String[] parts = field.split(":", 2);
        String type = parts.length > 1 ? parts[1] : "string";
        properties.set(parts[0], of(type.matches("base64|.*[]}]") ? type + "?" : type));
      }
    }
  }

  private TableRow named(String name) {
    return Objects.requireNonNull(types.get(name), () -> "types.txt lacks " + name);
  }

  /// The schema of a type expression.
  ObjectNode of(String type) {
    ObjectNode schema = JsonNodeFactory.instance.objectNode();
    String withoutLast = type.substring(0, type.length() - 1);
    if (type.contains("|")) {
      schema.putArray("anyOf").addAll(Stream.of(type.split("\\|", -1)).map(this::of).toList());
      return schema;
    }
    return switch (type.charAt(type.length() - 1)) {
      case '?' -> nullable(withoutLast);
      case ']' -> schema.put("type", "array").set("items", of(withoutLast.substring(1)));
      case '}' ->
          schema.put("type", "object").set("additionalProperties", of(withoutLast.substring(1)));
      default -> simple(type, schema);
    };
  }

  private ObjectNode nullable(String type) {
    ObjectNode schema = of(type);
    JsonNode single = schema.get("type");
    if (single == null) {
      return of(type + "|null");
    }
    schema.putArray("type").add(single).add("null");
    return schema;
  }

  private ObjectNode simple(String type, ObjectNode schema) {
    return switch (type) {
      case "any" -> schema;
      case "string", "number", "null" -> schema.put("type", type);
      case "object" -> schema.put("type", type).put("additionalProperties", true);
      case "bool" -> schema.put("type", "boolean");
      case "flag" -> schema.put("type", "boolean").put("const", true);
      case "int" -> schema.put("type", "integer").put("format", "int64");
      case "uint64" -> schema.put("type", "integer").put("format", type).put("minimum", 0);
      case "base64" -> schema.put("type", "string").put("contentEncoding", type);
      case "bytes" -> schema.put("type", "string").put("format", "binary");
      default -> schema.put("$ref", "#/components/schemas/" + named(type).words().getFirst());
    };
  }
}

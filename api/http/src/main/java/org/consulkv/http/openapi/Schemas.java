package org.consulkv.http.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonScalar;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.format.json.MappedField;

/// Translates the mappings of [ApiObjects] and the types of `types.txt` into JSON Schema.
final class Schemas {
  private final Map<String, TableRow> types = TableRow.readByName("types.txt");
  private final Map<String, List<JsonMapping<?>>> mappings = ApiObjects.byName();

  /// Adds the schemas of all named types.
  void addAllTo(ObjectNode components) {
    for (String name :
        Stream.concat(mappings.keySet().stream(), types.keySet().stream()).toList()) {
      if (components.has(name)) {
        throw new IllegalStateException("types.txt repeats the mapping " + name);
      }
      addFields(components.putObject(name).put("type", "object").putObject("properties"), name);
    }
  }

  private void addFields(ObjectNode properties, String name) {
    if (mappings.containsKey(name)) {
      mappings.get(name).forEach(mapping -> addFields(properties, mapping));
      return;
    }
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

  private void addFields(ObjectNode properties, JsonMapping<?> mapping) {
    for (MappedField field : mapping.fields()) {
      ObjectNode schema = of(field.type());
      boolean nullable =
          field.has(FieldOption.NULLABLE)
              || field.has(FieldOption.EMPTY_AS_NULL)
              || field.hasDefault()
              || schema.has("items")
              || schema.has("additionalProperties")
              || schema.has("contentEncoding");
      properties.putIfAbsent(field.name(), nullable ? nullable(schema) : schema);
    }
  }

  private ObjectNode of(JsonType<?> type) {
    ObjectNode schema = JsonNodeFactory.instance.objectNode();
    return switch (type) {
      case JsonScalar<?> scalar ->
          of(
              switch (scalar.kind()) {
                case TEXT, TIME -> "string";
                case FLAG -> "bool";
                case INT32, INT64 -> "int";
                case UNSIGNED -> "uint64";
                case NUMBER -> "number";
                case DURATION, NANOS -> "string|int";
                case BASE64 -> "base64";
                case DOCUMENT -> "{any}";
              });
      case JsonType.ListOf<?> list -> schema.put("type", "array").set("items", of(list.element()));
      case JsonType.MapOf<?> map ->
          schema.put("type", "object").set("additionalProperties", of(map.element()));
      case JsonType.Converted<?, ?> converted -> of(converted.base());
      case JsonType.Custom<?> custom -> of(custom.schema());
      case JsonMapping<?> mapping -> {
        for (var named : mappings.entrySet()) {
          if (named.getValue().contains(mapping)) {
            yield of(named.getKey());
          }
        }
        addFields(schema.put("type", "object").putObject("properties"), mapping);
        yield schema;
      }
    };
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
      case '?' -> nullable(of(withoutLast));
      case ']' -> schema.put("type", "array").set("items", of(withoutLast.substring(1)));
      case '}' ->
          schema.put("type", "object").set("additionalProperties", of(withoutLast.substring(1)));
      default -> simple(type, schema);
    };
  }

  private ObjectNode nullable(ObjectNode schema) {
    JsonNode single = schema.get("type");
    if (single == null) {
      ObjectNode either = schema.has("anyOf") ? schema : schema.objectNode();
      if (!schema.has("anyOf")) {
        either.putArray("anyOf").add(schema);
      }
      either.withArrayProperty("anyOf").add(of("null"));
      return either;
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
      default -> {
        String name = mappings.containsKey(type) ? type : named(type).words().getFirst();
        yield schema.put("$ref", "#/components/schemas/" + name);
      }
    };
  }
}

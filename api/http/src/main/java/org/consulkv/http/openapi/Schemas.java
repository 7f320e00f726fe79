package org.consulkv.http.openapi;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.http.openapi.ApiObjects.Definition;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Schema;
import org.consulkv.net.Ascii;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonScalar;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.format.json.MappedField;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Translates the types of the API and their mappings into JSON Schema.
final class Schemas {
  private final Map<ApiType, Definition> objects = new EnumMap<>(ApiType.class);

  Schemas(Routes routes) {
    for (ApiType type : ApiType.values()) {
      JsonMapping<?> ofExtension = routes.definition(type);
      objects.computeIfAbsent(
          type, it -> ofExtension == null ? ApiObjects.define(it) : ApiObjects.mapped(ofExtension));
    }
  }

  /// Adds the schemas of all named objects.
  void addAllTo(ObjectNode components) {
    objects.forEach((type, object) ->
        addFields(
            components.putObject(name(type)).put("type", "object").putObject("properties"),
            object));
  }

  /// Returns `KvEntry` for `KV_ENTRY`.
  private static String name(ApiType type) {
    return Stream.of(type.name().split("_", -1))
        .map(word -> word.charAt(0) + Ascii.lower(word.substring(1)))
        .collect(Collectors.joining());
  }

  private void addFields(ObjectNode properties, Definition object) {
    object.fields().forEach((name, type) -> addField(properties, name, of(type), false));
    object.mappings().forEach(mapping -> addFields(properties, mapping));
    object
        .included()
        .forEach(type -> addFields(properties, Objects.requireNonNull(objects.get(type))));
  }

  private void addFields(ObjectNode properties, JsonMapping<?> mapping) {
    for (MappedField field : mapping.fields()) {
      boolean nullable =
          field.has(FieldOption.NULLABLE)
              || field.has(FieldOption.EMPTY_AS_NULL)
              || field.hasDefault();
      addField(properties, field.name(), of(field.type()), nullable);
    }
  }

  /// Lists, maps and base64 are always nullable. The first definition of a field counts.
  private static void addField(
      ObjectNode properties, String name, ObjectNode schema, boolean nullable) {
    boolean isContainer =
        schema.has("items")
            || schema.path("additionalProperties").isObject()
            || schema.has("contentEncoding");
    properties.putIfAbsent(name, nullable || isContainer ? nullable(schema) : schema);
  }

  private ObjectNode of(JsonType<?> type) {
    ObjectNode schema = JsonNodeFactory.instance.objectNode();
    return switch (type) {
      case JsonScalar<?> scalar ->
          of(
              switch (scalar.kind()) {
                case TEXT, TIME -> ApiType.STRING;
                case FLAG -> ApiType.BOOL;
                case INT32, INT64 -> ApiType.INT;
                case UNSIGNED -> ApiType.UINT64;
                case NUMBER -> ApiType.NUMBER;
                case DURATION, NANOS -> ApiType.STRING.or(ApiType.INT);
                case BASE64 -> ApiType.BASE64;
                case DOCUMENT -> ApiType.ANY.map();
              });
      case JsonType.ListOf<?> list -> schema.put("type", "array").set("items", of(list.element()));
      case JsonType.MapOf<?> map ->
          schema.put("type", "object").set("additionalProperties", of(map.element()));
      case JsonType.Converted<?, ?> converted -> of(converted.base());
      case JsonType.Custom<?> custom -> of(custom.schema());
      case JsonMapping<?> mapping -> {
        for (var named : objects.entrySet()) {
          if (named.getValue().mappings().contains(mapping)) {
            yield of(named.getKey());
          }
        }
        addFields(schema.put("type", "object").putObject("properties"), mapping);
        yield schema;
      }
    };
  }

  ObjectNode of(Schema type) {
    ObjectNode schema = JsonNodeFactory.instance.objectNode();
    return switch (type) {
      case Schema.AnyOf(List<Schema> alternatives) ->
          schema.set(
              "anyOf", schema.arrayNode().addAll(alternatives.stream().map(this::of).toList()));
      case Schema.OrNull(Schema value) -> nullable(of(value));
      case Schema.ListOf(Schema element) -> schema.put("type", "array").set("items", of(element));
      case Schema.MapOf(Schema value) ->
          schema.put("type", "object").set("additionalProperties", of(value));
      case ApiType named -> simple(named, schema);
    };
  }

  private static ObjectNode nullable(ObjectNode schema) {
    JsonNode single = schema.get("type");
    if (single == null) {
      ObjectNode either = schema.has("anyOf") ? schema : schema.objectNode();
      if (!schema.has("anyOf")) {
        either.putArray("anyOf").add(schema);
      }
      either.withArrayProperty("anyOf").addObject().put("type", "null");
      return either;
    }
    schema.putArray("type").add(single).add("null");
    return schema;
  }

  private static ObjectNode simple(ApiType type, ObjectNode schema) {
    return switch (type) {
      case ANY -> schema;
      case STRING, TEXT -> schema.put("type", "string");
      case NUMBER -> schema.put("type", "number");
      case OBJECT -> schema.put("type", "object").put("additionalProperties", true);
      case BOOL -> schema.put("type", "boolean");
      case FLAG -> schema.put("type", "boolean").put("const", true);
      case INT -> schema.put("type", "integer").put("format", "int64");
      case UINT64 -> schema.put("type", "integer").put("format", "uint64").put("minimum", 0);
      case BASE64 -> schema.put("type", "string").put("contentEncoding", "base64");
      case BYTES -> schema.put("type", "string").put("format", "binary");
      default -> schema.put("$ref", "#/components/schemas/" + name(type));
    };
  }
}

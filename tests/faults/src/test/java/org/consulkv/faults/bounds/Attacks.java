package org.consulkv.faults.bounds;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/// Derives the attacks on an operation: its example, with one or two parts replaced by a [Shape].
/// The parts are the parameters and body fields in the OpenAPI document, and those of the example.
final class Attacks {
  /// The limits of docs/reference/limits.md, less some room for the rest of the example.
  private static final int HEAD_BYTES = (1 << 20) - 4096;

  private static final int BODY_BYTES = (2 << 20) - 4096;

  /// @param largest the size to begin with
  /// @param isCentral whether it varies a part of the example, and not an optional one
  record Attack(String name, int largest, boolean isCentral, IntFunction<Request> ofSize) {}

  private final JsonNode document;
  private final Example example;
  private final String selector;
  private final List<Attack> attacks = new ArrayList<>();

  /// The shapes for each JSON pointer into the body.
  private final Map<String, List<Shape>> fields = new LinkedHashMap<>();

  private Attacks(JsonNode document, Example example, String selector) {
    this.document = document;
    this.example = example;
    this.selector = selector;
  }

  /// @param selector a field that the operation's filters can compare
  static List<Attack> on(Example example, JsonNode document, String selector) {
    var derived = new Attacks(document, example, selector);
    derived.addHeads();
    example.operation().get("parameters").forEach(derived::addParameter);
    derived.addBodies();
    return derived.attacks;
  }

  private void addHeads() {
    head("parameters", false, size -> example.request("a&".repeat(size / 2), ""));
    head("header fields", false, size -> example.request("", "a:\r\n".repeat(size / 4)));
    head(
        "folded field", false, size -> example.request("", "a: b\r\n" + " a\r\n".repeat(size / 4)));
    for (String name : List.of("Accept", "Accept-Encoding", "Cache-Control", "Authorization")) {
      head(name, false, size -> example.request("", header(name, "a=1,".repeat(size / 4))));
    }
  }

  private static String header(String name, String value) {
    return name + ": " + value + "\r\n";
  }

  private void head(String name, boolean isCentral, IntFunction<Request> ofSize) {
    attacks.add(new Attack(name, HEAD_BYTES, isCentral, ofSize));
  }

  private void addParameter(JsonNode parameter) {
    String name = parameter.get("name").stringValue();
    if (parameter.get("in").stringValue().equals("header")) {
      head(name, false, size -> example.request("", header(name, "1".repeat(size))));
      return;
    }
    boolean isCentral = name.equals("filter") || example.path().contains("{" + name + "}");
    String type = parameter.at("/schema/type").asString();
    for (Shape shape : type.matches("string|array") ? texts(name) : Shape.TEXTS.subList(1, 2)) {
      head(
          name + ": " + shape.name(),
          isCentral,
          size -> example.with(name, shape.ofSize().apply(size)).request());
    }
    if (type.equals("array")) {
      String value = name + "=" + example.values().getOrDefault(name, "a") + "&";
      head(name + " repeated", true, size -> example.request(value.repeat(size / 1050), ""));
    }
  }

  private List<Shape> texts(String name) {
    return switch (name) {
      case "filter" -> Shape.filters(selector);
      case "Filter" -> Shape.filters("Service.ID");
      case "Selector" -> Shape.filters("value.a");
      case "Rules" -> Shape.RULES;
      default -> Shape.TEXTS;
    };
  }

  private void addBodies() {
    JsonNode content = example.operation().at("/requestBody/content");
    if (!content.has("application/json")) {
      for (Shape shape : content.has("text/plain") ? Shape.RULES : Shape.TEXTS.subList(0, 1)) {
        body(shape.name(), !content.isEmpty(), size -> shape.ofSize().apply(size));
      }
      return;
    }
    JsonNode body = LoadedServer.parse(example.body());
    addValue("", body);
    Map<String, List<Shape>> central = new LinkedHashMap<>(fields);
    addSchema("", content.at("/application~1json/schema"), new HashSet<>());
    fields.forEach((pointer, shapes) -> {
      for (Shape shape : shapes) {
        body(
            pointer + ": " + shape.name(),
            central.containsKey(pointer),
            size -> replaced(body, Map.of(pointer, shape.ofSize().apply(size))));
      }
    });
    central.forEach((list, shapes) -> {
      if (body.at(list).isArray()) {
        central.forEach((other, its) -> addPair(body, list, shapes.getFirst(), other, its));
      }
    });
  }

  /// A long list together with another large field, which each element may be combined with.
  private void addPair(JsonNode body, String list, Shape shape, String other, List<Shape> its) {
    if (!(list + "/").startsWith(other + "/") && !other.startsWith(list + "/")) {
      body(
          list + " with " + other,
          true,
          size ->
              replaced(
                  body,
                  Map.of(
                      list,
                      shape.ofSize().apply(size / 2),
                      other,
                      its.getFirst().ofSize().apply(size / 2))));
    }
  }

  private void body(String name, boolean isCentral, IntFunction<String> ofSize) {
    attacks.add(
        new Attack(
            "body " + name,
            BODY_BYTES,
            isCentral,
            size -> example.withBody(ofSize.apply(size)).request()));
  }

  private void addValue(String pointer, JsonNode value) {
    if (value.isArray()) {
      String element = value.get(0).toString();
      fields.put(
          pointer,
          Stream.of(element, element.replace('%', '0'), "{}").distinct().map(Shape::list).toList());
      addValue(pointer + "/0", value.get(0));
    } else if (value.isObject()) {
      if (pointer.isEmpty() || value.has("a%")) {
        List<Shape> shapes = new ArrayList<>(Shape.DOCUMENTS);
        if (value.has("a%")) {
          shapes.addFirst(Shape.object(value.get("a%").toString()));
        }
        fields.put(pointer, shapes);
      }
      value
          .properties()
          .forEach(field -> addValue(pointer + "/" + field.getKey(), field.getValue()));
    } else if (value.isString()) {
      fields.put(pointer, Shape.quoted(texts(pointer.substring(pointer.lastIndexOf('/') + 1))));
    }
  }

  /// @param enclosing the types that the field is in; a recursive type is entered once
  private void addSchema(String pointer, JsonNode schema, Set<String> enclosing) {
    String reference = schema.path("$ref").asString();
    if (!reference.isEmpty()) {
      if (enclosing.add(reference)) {
        addSchema(pointer, document.at(reference.substring(1)), enclosing);
        enclosing.remove(reference);
      }
    } else if (schema.has("anyOf")) {
      schema.get("anyOf").forEach(alternative -> addSchema(pointer, alternative, enclosing));
    } else if (schema.has("properties")) {
      for (Map.Entry<String, JsonNode> field : schema.get("properties").properties()) {
        addSchema(pointer + "/" + field.getKey(), field.getValue(), enclosing);
      }
    } else if (schema.has("items")) {
      fields.putIfAbsent(pointer, List.of(Shape.list(smallest(schema.get("items")))));
      addSchema(pointer + "/0", schema.get("items"), enclosing);
    } else if (schema.has("additionalProperties")) {
      JsonNode values = schema.get("additionalProperties");
      fields.putIfAbsent(pointer, List.of(Shape.object(smallest(values))));
      addSchema(pointer + "/a", values, enclosing);
    } else if (is(schema, "string")) {
      addValue(pointer, LoadedServer.parse("\"\""));
    } else if (!schema.has("type")) {
      fields.putIfAbsent(pointer, Shape.DOCUMENTS);
    } else if (is(schema, "integer") || is(schema, "number")) {
      fields.putIfAbsent(pointer, List.of(new Shape("digits", size -> digits(size))));
    }
  }

  /// As the size shrinks, passes the limits of 64 and 32 bits.
  private static String digits(int size) {
    return "9".repeat(1 + size / 4096);
  }

  private static boolean is(JsonNode schema, String type) {
    return schema.path("type").toString().contains(type);
  }

  private static String smallest(JsonNode schema) {
    if (is(schema, "string")) {
      return "\"%\"";
    }
    return is(schema, "array") ? "[]" : is(schema, "number") ? "1" : "{}";
  }

  /// The body with JSON texts at these pointers. Objects and lists on the way are created.
  private static String replaced(JsonNode body, Map<String, String> values) {
    if (values.containsKey("")) {
      return values.get("");
    }
    ObjectNode root = (ObjectNode) LoadedServer.parse("{\"body\":" + body + "}");
    values.forEach((pointer, value) -> {
      JsonPointer path = JsonPointer.compile("/body" + pointer);
      var raw = new RawValue(value);
      if (path.last().mayMatchElement()) {
        ArrayNode list = root.withArray(path.head(), JsonNode.OverwriteMode.ALL, true);
        list.removeAll().addRawValue(raw);
      } else {
        root.withObject(path.head(), JsonNode.OverwriteMode.ALL, true)
            .putRawValue(path.last().getMatchingProperty(), raw);
      }
    });
    return root.get("body").toString();
  }
}

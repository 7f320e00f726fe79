package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The types of `agent-types.txt` as one release of Consul has them. Bytes are texts in its trees.
///
/// Threading: immutable.
final class AgentTypes {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final Pattern TOKEN = Pattern.compile("[\\w@-]+|\\S");
  private static final Bytes ZERO_TIME =
      Bytes.owning(HexFormat.of().parseHex("01" + "00".repeat(12) + "ffff"));
  private static final Map<String, String> TABLE = read();

  private sealed interface Type {}

  private record Scalar(String name) implements Type {}

  private record Nilable(Type inner) implements Type {}

  private record ListOf(Type element) implements Type {}

  private record MapOf(Type element) implements Type {}

  private record Struct(Map<String, Type> fields) implements Type {}

  private final int minor;

  /// @param minor 16 for Consul 1.16
  AgentTypes(int minor) {
    this.minor = minor;
  }

  /// The names of all entries, such as `Node` and `KVS.Get.request`.
  static Set<String> names() {
    return TABLE.keySet();
  }

  /// Whether a release after 1.10 has added a field of this name to any type.
  static boolean isLaterField(String name) {
    return TABLE.values().stream()
        .flatMap(text -> TOKEN.matcher(text).results())
        .anyMatch(token -> token.group().startsWith(name + "@"));
  }

  /// Returns a value as the agent holds it after decoding: with all fields of its release, and no
  /// others. Fails if a field has the wrong type.
  JsonNode read(String type, JsonNode value) {
    return complete(named(type), type, value, false);
  }

  /// Encodes a value with all fields of the release. Fails if it has any other.
  Bytes write(String type, JsonNode value) {
    var out = new MsgWriter();
    write(named(type), complete(named(type), type, value, true), out);
    return out.toBytes();
  }

  /// Returns one value for each scalar field of a type, by its path. Only that field is not empty.
  Map<String, JsonNode> withSingleFields(String type) {
    return withSingleFields(named(type), "");
  }

  private static Map<String, JsonNode> withSingleFields(Type type, String path) {
    Map<String, JsonNode> values = new TreeMap<>();
    switch (type) {
      case Scalar(String name) when name.equals("time") -> {}
      case Scalar(String name) ->
          values.put(
              path,
              zero(name).isNumber()
                  ? NODES.numberNode(1)
                  : zero(name).isBoolean() ? NODES.booleanNode(true) : NODES.stringNode("x"));
      case Nilable(Type inner) -> values.putAll(withSingleFields(inner, path));
      case ListOf(Type element) ->
          withSingleFields(element, path)
              .forEach((name, value) -> values.put(name, NODES.arrayNode().add(value)));
      case MapOf(Type element) ->
          withSingleFields(element, path)
              .forEach((name, value) -> values.put(name, NODES.objectNode().set("x", value)));
      case Struct(Map<String, Type> fields) ->
          fields.forEach((key, field) ->
              withSingleFields(field, path + "." + key)
                  .forEach((name, value) -> values.put(name, NODES.objectNode().set(key, value))));
    }
    return values;
  }

  private JsonNode complete(Type type, String path, JsonNode value, boolean strict) {
    boolean isNil = value.isNull() || value.isMissingNode();
    return switch (type) {
      case Scalar(String name) -> scalar(name, path, isNil ? zero(name) : value);
      case Struct(Map<String, Type> fields) -> {
        assertThat(isNil || value.isObject()).as("%s is a map: %s", path, value).isTrue();
        if (strict) {
          assertThat(value.properties().stream().map(Map.Entry::getKey).toList())
              .as("fields of %s in 1.%d", path, minor)
              .isSubsetOf(fields.keySet());
        }
        ObjectNode all = NODES.objectNode();
        fields.forEach((name, field) ->
            all.set(name, complete(field, path + "." + name, value.path(name), strict)));
        yield all;
      }
      case Nilable(Type inner) -> isNil ? NODES.nullNode() : complete(inner, path, value, strict);
      case ListOf(Type element) -> {
        assertThat(isNil || value.isArray()).as("%s is a list: %s", path, value).isTrue();
        ArrayNode all = NODES.arrayNode();
        value.forEach(each -> all.add(complete(element, path, each, strict)));
        yield isNil ? NODES.nullNode() : all;
      }
      case MapOf(Type element) -> {
        assertThat(isNil || value.isObject()).as("%s is a map: %s", path, value).isTrue();
        ObjectNode all = NODES.objectNode();
        for (var entry : value.properties()) {
          all.set(entry.getKey(), complete(element, path, entry.getValue(), strict));
        }
        yield isNil ? NODES.nullNode() : all;
      }
    };
  }

  private static JsonNode zero(String scalar) {
    return switch (scalar) {
      case "str" -> NODES.stringNode("");
      case "bool" -> NODES.booleanNode(false);
      case "bytes", "time", "any" -> NODES.nullNode();
      default -> NODES.numberNode(0);
    };
  }

  private static JsonNode scalar(String name, String path, JsonNode value) {
    boolean fits =
        switch (name) {
          case "any" -> true;
          case "bytes", "time" -> value.isNull() || value.isString();
          default -> value.getNodeType() == zero(name).getNodeType();
        };
    assertThat(fits).as("%s is %s: %s", path, name, value).isTrue();
    if (name.equals("any")) {
      return withRealNumbers(value);
    }
    if (!value.isNumber()) {
      return value;
    }
    return name.startsWith("f")
        ? NODES.numberNode(value.doubleValue())
        : NODES.numberNode(value.numberValue().longValue());
  }

  private static JsonNode withRealNumbers(JsonNode value) {
    if (value.isObject()) {
      ObjectNode all = NODES.objectNode();
      value.properties().forEach(it -> all.set(it.getKey(), withRealNumbers(it.getValue())));
      return all;
    }
    if (value.isArray()) {
      ArrayNode all = NODES.arrayNode();
      value.forEach(each -> all.add(withRealNumbers(each)));
      return all;
    }
    return value.isNumber() ? NODES.numberNode(value.doubleValue()) : value;
  }

  private static void write(Type type, JsonNode value, MsgWriter out) {
    if (type instanceof Nilable(Type inner) && !value.isNull()) {
      write(inner, value, out);
    } else if (type.equals(new Scalar("time"))) {
      assertThat(value.isNull()).as("only the unset time can be sent").isTrue();
      out.raw(ZERO_TIME);
    } else if (value.isObject()) {
      out.map(value.size());
      for (var entry : value.properties()) {
        write(part(type, entry.getKey()), entry.getValue(), out.text(entry.getKey()));
      }
    } else if (value.isArray()) {
      out.array(value.size());
      value.forEach(each -> write(part(type, ""), each, out));
    } else if (value.isString()) {
      out.text(value.stringValue());
    } else if (value.isIntegralNumber()) {
      out.integer(value.numberValue().longValue());
    } else if (value.isNumber()) {
      out.real(value.doubleValue());
    } else if (value.isBoolean()) {
      out.bool(value.booleanValue());
    } else {
      out.nil();
    }
  }

  private static Type part(Type container, String key) {
    return switch (container) {
      case Struct(Map<String, Type> fields) -> Objects.requireNonNull(fields.get(key));
      case ListOf(Type element) -> element;
      case MapOf(Type element) -> element;
      case Scalar _, Nilable _ -> container;
    };
  }

  private Type named(String name) {
    Deque<String> tokens = new ArrayDeque<>();
    String text = Objects.requireNonNull(TABLE.get(name), "agent-types.txt lacks " + name);
    TOKEN.matcher(text).results().forEach(token -> tokens.add(token.group()));
    return type(tokens);
  }

  private Type type(Deque<String> tokens) {
    String first = tokens.remove();
    Type type =
        switch (first) {
          case "{" -> struct(tokens);
          case "map" -> new MapOf(type(tokens));
          case "[" -> {
            Type element = type(tokens);
            assertThat(tokens.remove()).isEqualTo("]");
            yield new ListOf(element);
          }
          default -> Character.isLowerCase(first.charAt(0)) ? new Scalar(first) : named(first);
        };
    return takes(tokens, "?") ? new Nilable(type) : type;
  }

  private Struct struct(Deque<String> tokens) {
    Map<String, Type> fields = new TreeMap<>();
    while (!takes(tokens, "}")) {
      if (takes(tokens, "+")) {
        fields.putAll(((Struct) named(tokens.remove())).fields());
      } else {
        List<String[]> names = new ArrayList<>();
        do {
          names.add(tokens.remove().split("[@-]", -1));
        } while (takes(tokens, ","));
        assertThat(tokens.remove()).isEqualTo(":");
        Type type = type(tokens);
        names.stream().filter(this::exists).forEach(name -> fields.put(name[0], type));
      }
      boolean _ = takes(tokens, ";");
    }
    return new Struct(fields);
  }

  /// @param field its name and, optionally, its first and its last release
  private boolean exists(String[] field) {
    return (field.length < 2 || minor >= Integer.parseInt(field[1]))
        && (field.length < 3 || minor <= Integer.parseInt(field[2]));
  }

  private static boolean takes(Deque<String> tokens, String expected) {
    return expected.equals(tokens.peek()) && tokens.poll() != null;
  }

  private static Map<String, String> read() {
    try (InputStream in = AgentTypes.class.getResourceAsStream("agent-types.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8)
          .replace("\n ", " ")
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .map(line -> line.split(" = ", 2))
          .collect(Collectors.toUnmodifiableMap(entry -> entry[0], entry -> entry[1]));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

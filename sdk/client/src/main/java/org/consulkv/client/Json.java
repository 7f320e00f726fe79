package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonNumber;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.protocol.json.JsonReader.Located;
import org.consulkv.protocol.json.JsonWriter;
import org.jspecify.annotations.Nullable;

/// A value of a response. As in Go, a missing field and `null` read as the empty value of any type.
/// A value of another type is a malformed response.
final class Json {
  private final @Nullable Object value;

  /// @param value what [JsonReader] returns
  Json(@Nullable Object value) {
    this.value = value;
  }

  static Json object(Map<String, ?> fields) {
    return new Json(plain(fields));
  }

  static Json parse(byte[] text) {
    try {
      return new Json(JsonReader.read(text));
    } catch (JsonError e) {
      throw ConsulException.malformed(
          "the body is " + (text.length == 0 ? "empty" : "not JSON"), e);
    }
  }

  /// Splits an object or an array into its members, by name or position. A string loses its quotes,
  /// any other value keeps its exact text, and `null` is left out.
  ///
  /// @throws JsonError if the text is not JSON, or repeats a name
  static Map<String, String> members(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    Object all = JsonReader.readLocated(bytes).value();
    JsonObject named = all instanceof JsonObject object ? object : new JsonObject();
    List<@Nullable Object> items = JsonObject.listOf(all);
    for (int i = 0; i < items.size(); i++) {
      named.put(Integer.toString(i), items.get(i));
    }
    Map<String, String> members = new LinkedHashMap<>();
    for (String name : named.names()) {
      if (named.get(name) instanceof Located at && at.value() != null) {
        members.put(
            name,
            at.value() instanceof String string
                ? string
                : new String(bytes, at.start(), at.end() - at.start(), UTF_8));
      }
    }
    return members;
  }

  /// Encodes maps, lists, strings, numbers and byte arrays. A `Long` is unsigned.
  static byte[] write(Object value) {
    return JsonWriter.compact(plain(value)).getBytes(UTF_8);
  }

  private static @Nullable Object plain(@Nullable Object value) {
    return switch (value) {
      case Map<?, ?> fields -> {
        JsonObject object = new JsonObject();
        fields.forEach((name, field) -> object.put(String.valueOf(name), plain(field)));
        yield object;
      }
      case List<?> items -> items.stream().map(Json::plain).toList();
      case Long number -> new JsonNumber(Long.toUnsignedString(number));
      case byte[] bytes -> Base64.getEncoder().encodeToString(bytes);
      case Json json -> json.value;
      case null, default -> value;
    };
  }

  Json get(String name) {
    return value == null ? this : new Json(fields().get(name));
  }

  <T> List<T> list(Function<Json, T> convert) {
    List<?> items = value == null ? List.of() : as(List.class, "list");
    List<T> converted = new ArrayList<>(items.size());
    for (Object item : items) {
      converted.add(convert.apply(new Json(item)));
    }
    return Collections.unmodifiableList(converted);
  }

  /// The names of an object, or the strings of an array.
  List<String> names() {
    return value instanceof JsonObject object ? object.names() : list(Json::text);
  }

  Map<String, String> strings() {
    List<String> names = value == null ? List.of() : fields().names();
    return names.stream().collect(Collectors.toMap(name -> name, name -> get(name).text()));
  }

  String text() {
    return value == null ? "" : as(String.class, "string");
  }

  long number() {
    try {
      return value == null ? 0 : as(JsonNumber.class, "number").toLong();
    } catch (NumberFormatException e) {
      throw ConsulException.malformed("a number has more than 64 bits", e);
    }
  }

  boolean isTrue() {
    return value != null && as(Boolean.class, "boolean");
  }

  byte[] bytes() {
    try {
      return Base64.getDecoder().decode(text());
    } catch (IllegalArgumentException e) {
      throw ConsulException.malformed("a value is not in Base64", e);
    }
  }

  JsonObject fields() {
    return as(JsonObject.class, "map");
  }

  private <T> T as(Class<T> type, String name) {
    if (value == null || !type.isInstance(value)) {
      throw ConsulException.malformed("expected a " + name, null);
    }
    return type.cast(value);
  }
}

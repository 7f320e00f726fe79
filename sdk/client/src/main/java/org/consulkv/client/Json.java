package org.consulkv.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A value of a response. As in Go, a missing field and `null` read as the empty value of any type.
final class Json {
  private static final JsonFactory FACTORY = new JsonFactory();

  private final @Nullable Object value;

  private Json(@Nullable Object value) {
    this.value = value;
  }

  static Json object(Map<String, Json> fields) {
    return new Json(fields);
  }

  static Json parse(byte[] text) {
    try (JsonParser parser = FACTORY.createParser(text)) {
      if (parser.nextToken() == null) {
        throw ConsulException.malformed("the body is empty", null);
      }
      return read(parser);
    } catch (IOException e) {
      throw ConsulException.malformed("the body is not JSON", e);
    }
  }

  private static Json read(JsonParser parser) throws IOException {
    return new Json(
        switch (parser.currentToken()) {
          case START_OBJECT -> {
            Map<String, Json> fields = new HashMap<>();
            for (String name = parser.nextFieldName();
                name != null;
                name = parser.nextFieldName()) {
              parser.nextToken();
              fields.put(name, read(parser));
            }
            yield fields;
          }
          case START_ARRAY -> {
            List<Json> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
              items.add(read(parser));
            }
            yield items;
          }
          case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getNumberValue();
          case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
          case VALUE_NULL -> null;
          default -> parser.getText();
        });
  }

  /// Splits an object or an array into its members, by name or position. A string loses its quotes,
  /// any other value keeps its exact text, and `null` is left out.
  static Map<String, String> members(String text) throws IOException {
    Map<String, String> members = new LinkedHashMap<>();
    try (JsonParser parser = FACTORY.createParser(text.toCharArray())) {
      parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
      boolean isArray = parser.nextToken() == JsonToken.START_ARRAY;
      for (int position = 0; !parser.nextToken().isStructEnd(); position++) {
        String name = isArray ? Integer.toString(position) : parser.currentName();
        JsonToken token = isArray ? parser.currentToken() : parser.nextToken();
        if (token.isStructStart()) {
          int start = (int) parser.currentTokenLocation().getCharOffset();
          int end = (int) parser.skipChildren().currentTokenLocation().getCharOffset();
          members.put(name, text.substring(start, end + 1));
        } else if (token != JsonToken.VALUE_NULL) {
          members.put(name, parser.getText());
        }
      }
      if (parser.nextToken() != null) {
        throw new IOException("text after the end");
      }
    }
    return members;
  }

  /// Encodes maps, lists, strings, numbers and byte arrays. A `Long` is unsigned.
  static byte[] write(Object value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator json = FACTORY.createGenerator(out)) {
      write(json, value);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot encode the request", e);
    }
    return out.toByteArray();
  }

  private static void write(JsonGenerator json, @Nullable Object value) throws IOException {
    if (value instanceof Map<?, ?> fields) {
      json.writeStartObject();
      for (Map.Entry<?, ?> field : fields.entrySet()) {
        json.writeFieldName(String.valueOf(field.getKey()));
        write(json, field.getValue());
      }
      json.writeEndObject();
    } else if (value instanceof List<?> items) {
      json.writeStartArray();
      for (Object item : items) {
        write(json, item);
      }
      json.writeEndArray();
    } else if (value instanceof Long number) {
      json.writeNumber(Long.toUnsignedString(number));
    } else {
      json.writeObject(value);
    }
  }

  Json get(String name) {
    return as(Map.class, Map.of()).get(name) instanceof Json field ? field : new Json(null);
  }

  <T> List<T> list(Function<Json, T> convert) {
    List<?> items = as(List.class, List.of());
    return items.stream().map(Json.class::cast).map(convert).toList();
  }

  /// The names of an object, or the strings of an array.
  List<String> names() {
    return value instanceof Map<?, ?> fields
        ? fields.keySet().stream().map(String::valueOf).toList()
        : list(Json::text);
  }

  Map<String, String> strings() {
    Map<?, ?> fields = as(Map.class, Map.of());
    return fields.keySet().stream()
        .map(String::valueOf)
        .collect(Collectors.toMap(name -> name, name -> get(name).text()));
  }

  String text() {
    return as(String.class, "");
  }

  long number() {
    return as(Number.class, 0).longValue();
  }

  boolean isTrue() {
    return as(Boolean.class, false);
  }

  byte[] bytes() {
    try {
      return Base64.getDecoder().decode(text());
    } catch (IllegalArgumentException e) {
      throw ConsulException.malformed("a value is not in Base64", e);
    }
  }

  private <T> T as(Class<T> type, T empty) {
    if (value == null) {
      return empty;
    }
    if (!type.isInstance(value)) {
      throw ConsulException.malformed(
          "expected a " + type.getSimpleName().toLowerCase(Locale.ROOT), null);
    }
    return type.cast(value);
  }
}

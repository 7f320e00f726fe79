package org.consulkv.server.format.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.jspecify.annotations.Nullable;

/// JSON objects with any content, stored as compact text. Equal objects have equal texts, because
/// names are sorted and whole numbers have no fraction.
public final class JsonDocument {
  private static final JsonFactory FACTORY = JsonSyntaxParser.newFactory();

  private JsonDocument() {}

  /// @param tree maps, lists, strings, numbers, booleans and null
  /// @return empty for an empty map and for everything that is not a map
  public static String of(@Nullable Object tree) {
    if (!(tree instanceof Map<?, ?> map) || map.isEmpty()) {
      return "";
    }
    StringWriter text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(text)) {
      write(json, map);
    } catch (IOException e) {
      throw new UncheckedIOException("writing JSON to memory", e);
    }
    return text.toString();
  }

  /// @param json an object, or an empty string
  public static String parse(String json) throws SyntaxException {
    return json.isEmpty() ? "" : of(JsonSyntaxParser.parse(json).plain());
  }

  private static void write(JsonGenerator json, @Nullable Object value) throws IOException {
    switch (value) {
      case null -> json.writeNull();
      case String text -> json.writeString(text);
      case Boolean flag -> json.writeBoolean(flag);
      case Long number -> json.writeNumber(number);
      case Double number -> json.writeNumber(number);
      case Map<?, ?> map -> {
        Map<String, @Nullable Object> sorted = new TreeMap<>();
        map.forEach((name, inner) -> sorted.put(String.valueOf(name), inner));
        json.writeStartObject();
        for (Map.Entry<String, @Nullable Object> entry : sorted.entrySet()) {
          json.writeFieldName(entry.getKey());
          write(json, entry.getValue());
        }
        json.writeEndObject();
      }
      case Iterable<?> list -> {
        json.writeStartArray();
        for (Object element : list) {
          write(json, element);
        }
        json.writeEndArray();
      }
      default -> throw new IllegalArgumentException("not a value of JSON: " + value.getClass());
    }
  }

  /// Writes a document with the formatting of the surrounding JSON.
  public static void copy(JsonGenerator json, String document) throws IOException {
    if (document.isEmpty()) {
      json.writeStartObject();
      json.writeEndObject();
      return;
    }
    try (JsonParser parser = FACTORY.createParser(document)) {
      parser.nextToken();
      json.copyCurrentStructure(parser);
    }
  }
}

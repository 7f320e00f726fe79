package org.consulkv.server.format.json;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.hcl.SyntaxNode;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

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
    return text(map);
  }

  private static String text(Object object) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
      write(json, object);
    }
    return text.toString();
  }

  /// @param json an object, or an empty string
  public static String parse(String json) throws SyntaxException {
    if (json.isEmpty()) {
      return "";
    }
    SyntaxNode.Fields object = JsonSyntaxParser.parse(json);
    return object.entries().isEmpty() ? "" : text(object);
  }

  /// Builds no hash table, which would be slow for many names with the same hash code.
  private static void writeSorted(JsonGenerator json, SyntaxNode.Fields object) {
    List<SyntaxNode.Field> fields = new ArrayList<>(object.entries());
    fields.sort(Comparator.comparing(SyntaxNode.Field::name));
    json.writeStartObject();
    for (SyntaxNode.Field field : fields) {
      json.writeName(field.name());
      write(json, field.value());
    }
    json.writeEndObject();
  }

  private static void write(JsonGenerator json, @Nullable Object value) {
    switch (value) {
      case null -> json.writeNull();
      case String text -> json.writeString(text);
      case Boolean flag -> json.writeBoolean(flag);
      case Long number -> json.writeNumber(number);
      case Double number -> json.writeNumber(number);
      case SyntaxNode.Fields object -> writeSorted(json, object);
      case SyntaxNode.Items list -> write(json, list.values());
      case SyntaxNode scalar -> write(json, scalar.plain());
      case Map<?, ?> map -> {
        Map<String, @Nullable Object> sorted = new TreeMap<>();
        map.forEach((name, inner) -> sorted.put(String.valueOf(name), inner));
        json.writeStartObject();
        for (Map.Entry<String, @Nullable Object> entry : sorted.entrySet()) {
          json.writeName(entry.getKey());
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
  public static void copy(JsonGenerator json, String document) {
    if (document.isEmpty()) {
      json.writeStartObject();
      json.writeEndObject();
      return;
    }
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), document)) {
      parser.nextToken();
      json.copyCurrentStructure(parser);
    }
  }
}

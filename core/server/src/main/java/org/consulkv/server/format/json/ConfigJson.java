package org.consulkv.server.format.json;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Flag;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/// Reads and writes configuration entries and other structured data as JSON.
public final class ConfigJson {
  /// Whole numbers up to this are written without an exponent, which Go refuses for an integer.
  private static final double MAX_WHOLE = 0x1p63;

  /// An object with any content, whose fields keep their order when it is written.
  public static final JsonType<Fields> TREE =
      new JsonType.Custom<>(JsonTypes.DOCUMENT, ConfigJson::write, ConfigJson::read);

  private ConfigJson() {}

  private static Fields read(FieldSource in, String name) throws JsonDecodeException {
    String document = in.document(name);
    return document.isEmpty() ? Fields.NONE : read(document.getBytes(StandardCharsets.UTF_8));
  }

  /// Reads the object in a request body; `null` is an empty object.
  public static Fields read(byte[] body) throws JsonDecodeException {
    return switch (value(JsonReader.read(body))) {
      case Fields fields -> fields;
      case Absent _ -> Fields.NONE;
      // A recorded scenario compares this text as a whole.
      case Items _ -> throw new JsonDecodeException("'' expected a map, got 'slice'");
      case Text _ -> throw notMap("a string");
      case Numeric _ -> throw notMap("a number");
      case Flag _ -> throw notMap("a boolean");
    };
  }

  private static JsonDecodeException notMap(String type) {
    return new JsonDecodeException("expected a JSON object, got " + type);
  }

  private static ConfigValue value(JsonNode node) {
    return switch (node.getNodeType()) {
      case STRING -> new Text(node.stringValue());
      case NUMBER -> new Numeric(node.numberValue().doubleValue());
      case BOOLEAN -> new Flag(node.booleanValue());
      case ARRAY -> {
        List<ConfigValue> items = new ArrayList<>();
        node.forEach(element -> items.add(value(element)));
        yield new Items(items);
      }
      case OBJECT -> {
        Map<String, ConfigValue> fields = new LinkedHashMap<>();
        node.properties().forEach(field -> fields.put(field.getKey(), value(field.getValue())));
        yield new Fields(fields);
      }
      default -> new Absent();
    };
  }

  public static void entry(JsonGenerator json, ConfigEntry entry) {
    json.writeStartObject();
    writeFields(json, entry.data());
    json.writeNumberProperty("CreateIndex", entry.createIndex());
    json.writeNumberProperty("ModifyIndex", entry.modifyIndex());
    json.writeEndObject();
  }

  private static void writeFields(JsonGenerator json, Fields fields) {
    for (Map.Entry<String, ConfigValue> field : fields.fields().entrySet()) {
      json.writeName(field.getKey());
      write(json, field.getValue());
    }
  }

  public static void write(JsonGenerator json, ConfigValue value) {
    switch (value) {
      case Absent _ -> json.writeNull();
      case Text text -> json.writeString(text.text());
      case Flag flag -> json.writeBoolean(flag.flag());
      case Numeric number -> {
        double exact = number.number();
        if (exact == Math.rint(exact) && Math.abs(exact) <= MAX_WHOLE) {
          json.writeNumber((long) exact);
        } else {
          json.writeNumber(exact);
        }
      }
      case Items list -> {
        json.writeStartArray();
        for (ConfigValue item : list.items()) {
          write(json, item);
        }
        json.writeEndArray();
      }
      case Fields fields -> {
        json.writeStartObject();
        writeFields(json, fields);
        json.writeEndObject();
      }
    }
  }
}

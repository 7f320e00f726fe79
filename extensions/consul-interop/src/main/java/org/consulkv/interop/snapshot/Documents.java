package org.consulkv.interop.snapshot;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.server.format.json.ConfigJson;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Flag;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Converts values with any content between MessagePack, [ConfigValue] and the JSON texts in the
/// settings of proxies.
final class Documents {
  private static final JsonFactory JSON = JsonSyntaxParser.newFactory();

  private Documents() {}

  /// Converts a MessagePack value. Names are sorted, as in Consul's answers.
  static ConfigValue of(@Nullable Object value) {
    return switch (value) {
      case Bytes text -> new Text(text.toUtf8());
      case Boolean flag -> new Flag(flag);
      // Consul stores weights as float32: 33.3 must not become 33.29999923706055.
      case Double number when number % 1 != 0 && number.floatValue() == number ->
          new Numeric(Double.parseDouble(Float.toString(number.floatValue())));
      case Number number -> new Numeric(number.doubleValue());
      case List<?> list -> new Items(list.stream().map(Documents::of).toList());
      case MsgMap map -> {
        Map<String, ConfigValue> fields = new TreeMap<>();
        map.entries().forEach((name, entry) -> fields.put(name, of(entry)));
        yield new Fields(fields);
      }
      case null, default -> new Absent();
    };
  }

  /// @return empty if there are no fields
  static String toJson(Fields fields) {
    if (fields.fields().isEmpty()) {
      return "";
    }
    var text = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
      ConfigJson.write(json, fields);
    }
    return text.toString();
  }

  /// @return null for an empty text
  static @Nullable Fields fromJson(String text) {
    try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), text)) {
      return json.nextToken() != null && read(json) instanceof Fields fields ? fields : null;
    }
  }

  private static ConfigValue read(JsonParser json) {
    return switch (json.currentToken()) {
      case VALUE_STRING -> new Text(json.getString());
      case VALUE_TRUE, VALUE_FALSE -> new Flag(json.getBooleanValue());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Numeric(json.getDoubleValue());
      case START_ARRAY -> {
        List<ConfigValue> items = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
          items.add(read(json));
        }
        yield new Items(items);
      }
      case START_OBJECT -> {
        Map<String, ConfigValue> fields = new TreeMap<>();
        for (String name = json.nextName(); name != null; name = json.nextName()) {
          json.nextToken();
          fields.put(name, read(json));
        }
        yield new Fields(fields);
      }
      default -> new Absent();
    };
  }
}

package org.consulkv.state.configentry;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.state.codec.MessageWriter;
import org.jspecify.annotations.Nullable;

/// A value in a configuration entry: whatever JSON can express. Numbers are doubles, as in JSON.
public sealed interface ConfigValue {
  /// The value as the message `ConfigValue` of `config_entry.proto`.
  default byte[] encoded() {
    var out = new MessageWriter();
    ConfigEntryCodec.writeConfigValue(this, out);
    return out.toByteArray();
  }

  record Absent() implements ConfigValue {}

  record Text(String text) implements ConfigValue {}

  record Numeric(double number) implements ConfigValue {}

  record Flag(boolean flag) implements ConfigValue {}

  record Items(List<ConfigValue> items) implements ConfigValue {
    public Items {
      items = List.copyOf(items);
    }
  }

  /// Named values, in the order in which they are shown.
  record Fields(Map<String, ConfigValue> fields) implements ConfigValue {
    public static final Fields NONE = new Fields(Map.of());

    public Fields {
      fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
    }

    public @Nullable ConfigValue get(String name) {
      return fields.get(name);
    }

    /// A copy in which the field has this value.
    public Fields with(String name, ConfigValue value) {
      Map<String, ConfigValue> changed = new LinkedHashMap<>(fields);
      changed.put(name, value);
      return new Fields(changed);
    }

    public boolean has(String name) {
      return fields.containsKey(name);
    }

    /// The text of a field; empty if it has none.
    public String text(String name) {
      return fields.get(name) instanceof Text text ? text.text() : "";
    }

    /// The number of a field; 0 if it has none.
    public double number(String name) {
      return fields.get(name) instanceof Numeric number ? number.number() : 0;
    }

    /// The fields of a nested object; none if it is absent.
    public Fields object(String name) {
      return fields.get(name) instanceof Fields object ? object : NONE;
    }

    /// The texts of a list; none if it is absent.
    public List<String> texts(String name) {
      return fields.get(name) instanceof Items list
          ? list.items().stream()
              .filter(Text.class::isInstance)
              .map(item -> ((Text) item).text())
              .toList()
          : List.of();
    }

    /// The objects of a list; none if it is absent.
    public List<Fields> objects(String name) {
      return fields.get(name) instanceof Items list
          ? list.items().stream().filter(Fields.class::isInstance).map(Fields.class::cast).toList()
          : List.of();
    }
  }
}

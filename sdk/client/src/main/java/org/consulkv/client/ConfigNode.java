package org.consulkv.client;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// One setting, as each folder of a configuration has it. Its parts are either the keys below it or
/// the contents of its value: JSON, or a list with commas. The type that is bound decides whether a
/// value has parts. Errors name keys but no values, which may be secrets.
///
/// @param key names the setting if no folder has it
/// @param layers one for each folder that has the setting; the last one has precedence
record ConfigNode(String key, List<Layer> layers) {
  /// A key, or a part of a value, with the keys below it.
  ///
  /// @param entries the values of the key and of all keys below it
  record Layer(String key, String folder, Map<String, String> entries) {
    static Layer ofValue(String key, String value) {
      return new Layer(key, key + "/", Map.of(key, value));
    }

    /// The value without white space around it; empty if the parts are keys.
    private String inline() {
      String value = entries.getOrDefault(key, "").strip();
      if (!value.isEmpty() && entries.size() > 1) {
        throw new InvalidSetting(key, key + " has both a value and keys below it: delete one");
      }
      return value;
    }

    private Map<String, Layer> fields() {
      String value = inline();
      if (!value.isEmpty() && !value.startsWith("{")) {
        throw new InvalidSetting(key, key + " must be a folder or a JSON object");
      }
      return value.isEmpty() ? subkeys() : json(value);
    }

    /// Keys are ordered by name; numerically if all names are numbers.
    private List<Layer> items() {
      String value = inline();
      if (value.isEmpty()) {
        Map<String, Layer> subkeys = subkeys();
        List<Layer> items = new ArrayList<>(subkeys.values());
        if (subkeys.keySet().stream().allMatch(name -> name.matches("0|[1-9][0-9]*"))) {
          items.sort(Comparator.comparingInt(item -> item.key().length()));
        }
        return Collections.unmodifiableList(items);
      }
      if (value.startsWith("{")) {
        throw new InvalidSetting(
            key, key + " must be a folder, a JSON array or a list with commas");
      }
      if (value.startsWith("[") && !value.matches("(?s)\\[[0-9a-fA-F]*:.*")) { // not [::1]:80
        return List.copyOf(json(value).values());
      }
      String[] parts = value.split(",", -1);
      return IntStream.range(0, parts.length)
          .mapToObj(number -> ofValue(folder + number, parts[number].strip()))
          .toList();
    }

    private Map<String, Layer> subkeys() {
      Map<String, Layer> subkeys = new TreeMap<>();
      entries.forEach((path, value) -> {
        if (path.startsWith(folder)) {
          String name = path.substring(folder.length()).split("/", 2)[0];
          subkeys
              .computeIfAbsent(
                  name, _ -> new Layer(folder + name, folder + name + "/", new TreeMap<>()))
              .entries()
              .put(path, value);
        }
      });
      return subkeys;
    }

    @SuppressWarnings("UnusedException") // the cause quotes the value
    private Map<String, Layer> json(String value) {
      try {
        Map<String, Layer> layers = new LinkedHashMap<>();
        members(value).forEach((name, text) -> layers.put(name, ofValue(folder + name, text)));
        return layers;
      } catch (JsonError _) {
        throw new InvalidSetting(key, "the value of " + key + " is not valid JSON");
      }
    }
  }

  /// Splits an object or an array into its members, by name or position. A string loses its quotes,
  /// any other value keeps its exact text, and `null` is left out.
  ///
  /// @throws JsonError if the text is not JSON, or repeats a name
  static Map<String, String> members(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    Object all = JsonReader.readLocated(bytes).value();
    JsonObject named = all instanceof JsonObject object ? object : new JsonObject();
    List<@Nullable Object> items = JsonObject.listOf(all);
    for (int i = 0; i < items.size(); i++) {
      named.put(Integer.toString(i), items.get(i));
    }
    Map<String, String> members = new LinkedHashMap<>();
    for (String name : named.names()) {
      if (named.get(name) instanceof JsonReader.Located at && at.value() != null) {
        members.put(
            name,
            at.value() instanceof String string
                ? string
                : new String(bytes, at.start(), at.end() - at.start(), StandardCharsets.UTF_8));
      }
    }
    return members;
  }

  /// @param entries those of each folder
  static ConfigNode root(List<String> folders, List<List<KvEntry>> entries) {
    List<Layer> layers = new ArrayList<>();
    for (int i = 0; i < folders.size(); i++) {
      Map<String, String> values = new TreeMap<>();
      entries.get(i).stream()
          .filter(entry -> !entry.key().endsWith("/"))
          .forEach(entry -> values.put(entry.key(), entry.text()));
      layers.add(new Layer(folders.get(i), folders.get(i), values));
    }
    return of(layers);
  }

  private static ConfigNode of(List<Layer> layers) {
    return new ConfigNode(layers.getLast().key(), layers);
  }

  boolean exists() {
    return !layers.isEmpty();
  }

  String folder() {
    return key.isEmpty() || key.endsWith("/") ? key : key + "/";
  }

  Object parse(ValueFormat format) {
    for (int i = layers.size() - 1; i >= 0; i--) {
      String text = layers.get(i).entries().get(layers.get(i).key());
      if (text != null) {
        return format.parse(layers.get(i).key(), text);
      }
    }
    throw new InvalidSetting(key, "the key " + key + " is missing");
  }

  /// The fields of all layers, by their exact names.
  Map<String, ConfigNode> fields() {
    Map<String, List<Layer>> merged = new TreeMap<>();
    for (Layer layer : layers) {
      layer
          .fields()
          .forEach(
              (name, field) -> merged.computeIfAbsent(name, _ -> new ArrayList<>()).add(field));
    }
    Map<String, ConfigNode> fields = new TreeMap<>();
    merged.forEach((name, field) -> fields.put(name, of(field)));
    return fields;
  }

  /// The field for a component of a record, in any spelling.
  ConfigNode field(String component) {
    String wanted = ValueFormat.normalize(component);
    List<Layer> found = new ArrayList<>();
    for (Layer layer : layers) {
      List<Layer> spellings =
          layer.fields().entrySet().stream()
              .filter(field -> ValueFormat.normalize(field.getKey()).equals(wanted))
              .map(Map.Entry::getValue)
              .toList();
      if (spellings.size() > 1) {
        throw new InvalidSetting(
            spellings.get(0).key(),
            spellings.get(0).key()
                + " and "
                + spellings.get(1).key()
                + " are the same setting: delete one");
      }
      found.addAll(spellings);
    }
    return found.isEmpty() ? new ConfigNode(folder() + component, found) : of(found);
  }

  /// The items of the last layer.
  Stream<ConfigNode> items() {
    return exists()
        ? layers.getLast().items().stream().map(item -> of(List.of(item)))
        : Stream.empty();
  }
}

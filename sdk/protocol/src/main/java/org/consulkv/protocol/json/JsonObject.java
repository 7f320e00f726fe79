package org.consulkv.protocol.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON object that keeps the order of its fields. Missing fields and null are read as empty or
/// zero.
///
/// Threading: confined to one thread.
public final class JsonObject {
  private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

  /// Sets a field to a String, [JsonNumber], Boolean, [JsonObject], list or null.
  public JsonObject put(String name, @Nullable Object value) {
    fields.put(name, value);
    return this;
  }

  public JsonObject put(String name, long number) {
    return put(name, new JsonNumber(Long.toUnsignedString(number)));
  }

  public void remove(String name) {
    fields.remove(name);
  }

  public List<String> names() {
    return new ArrayList<>(fields.keySet());
  }

  public List<String> sortedNames() {
    List<String> names = names();
    Collections.sort(names);
    return names;
  }

  public boolean has(String name) {
    return fields.containsKey(name);
  }

  public @Nullable Object get(String name) {
    return fields.get(name);
  }

  /// Returns a field whose name may differ in case. An exact match takes precedence.
  public @Nullable Object find(String name) {
    if (has(name)) {
      return get(name);
    }
    for (Map.Entry<String, @Nullable Object> field : fields.entrySet()) {
      if (field.getKey().equalsIgnoreCase(name)) {
        return field.getValue();
      }
    }
    return null;
  }

  /// Returns a string, number or boolean as text.
  public String text(String name) {
    return textOf(get(name));
  }

  public static String textOf(@Nullable Object value) {
    if (value instanceof JsonNumber number) {
      return number.text();
    }
    return value == null ? "" : value.toString();
  }

  public long number(String name) {
    return get(name) instanceof JsonNumber number ? number.toLong() : 0;
  }

  public boolean isTrue(String name) {
    return Boolean.TRUE.equals(get(name));
  }

  public JsonObject object(String name) {
    return get(name) instanceof JsonObject object ? object : new JsonObject();
  }

  public List<@Nullable Object> list(String name) {
    return listOf(get(name));
  }

  /// Returns the objects of a list. Other elements are left out.
  public List<JsonObject> objects(String name) {
    return objectsOf(get(name));
  }

  /// Returns the value if it is a list, and otherwise an empty list.
  @SuppressWarnings("unchecked") // JsonReader creates no other lists.
  public static List<@Nullable Object> listOf(@Nullable Object value) {
    return value instanceof List<?> list
        ? (List<@Nullable Object>) list
        : Collections.<@Nullable Object>emptyList();
  }

  /// Returns the objects of a value that is a list.
  public static List<JsonObject> objectsOf(@Nullable Object value) {
    List<JsonObject> objects = new ArrayList<>();
    for (Object element : listOf(value)) {
      if (element instanceof JsonObject object) {
        objects.add(object);
      }
    }
    return objects;
  }
}

package org.consulkv.protocol.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON object that keeps the order of its fields. Missing fields and null are read as empty or
/// zero. So is a value of another type, unless the object is from [JsonReader#readStrict]: it then
/// throws a [JsonError].
///
/// Threading: confined to one thread.
public final class JsonObject {
  private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

  private final boolean isStrict;

  public JsonObject() {
    this(false);
  }

  JsonObject(boolean isStrict) {
    this.isStrict = isStrict;
  }

  /// Sets a field to a value that [JsonWriter] accepts.
  public JsonObject put(String name, @Nullable Object value) {
    fields.put(name, value);
    return this;
  }

  public JsonObject put(String name, long number) {
    return put(name, new JsonNumber(Long.toUnsignedString(number)));
  }

  /// Leaves the field out if the value is null, an empty string or an empty list.
  public JsonObject putIfGiven(String name, @Nullable Object value) {
    return value == null || value.equals("") || value.equals(List.of()) ? this : put(name, value);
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
    return textOf(typed(name, String.class));
  }

  public static String textOf(@Nullable Object value) {
    if (value instanceof JsonNumber number) {
      return number.text();
    }
    return value == null ? "" : value.toString();
  }

  public long number(String name) {
    return typed(name, JsonNumber.class) instanceof JsonNumber number ? number.toLong() : 0;
  }

  public boolean isTrue(String name) {
    return Boolean.TRUE.equals(typed(name, Boolean.class));
  }

  public JsonObject object(String name) {
    return typed(name, JsonObject.class) instanceof JsonObject object ? object : new JsonObject();
  }

  public List<@Nullable Object> list(String name) {
    return listOf(typed(name, List.class));
  }

  /// Returns the objects of a list. Other elements are left out.
  public List<JsonObject> objects(String name) {
    return isStrict ? expectList(get(name), JsonObject.class) : objectsOf(get(name));
  }

  private @Nullable Object typed(String name, Class<?> type) {
    Object value = get(name);
    if (isStrict && value != null && !type.isInstance(value)) {
      throw new JsonError("the field " + name + " has the wrong type");
    }
    return value;
  }

  /// Returns a value that must be an object; null is an empty one.
  public static JsonObject expect(@Nullable Object value) {
    if (value != null && !(value instanceof JsonObject)) {
      throw new JsonError("expected an object");
    }
    return value == null ? new JsonObject() : (JsonObject) value;
  }

  /// Returns a value that must be a list of one type; null is an empty one.
  public static <T> List<T> expectList(@Nullable Object value, Class<T> type) {
    if (value != null && !(value instanceof List)) {
      throw new JsonError("expected a list");
    }
    List<T> elements = new ArrayList<>();
    for (Object element : listOf(value)) {
      if (!type.isInstance(element)) {
        throw new JsonError("an element of a list has the wrong type");
      }
      elements.add(type.cast(element));
    }
    return elements;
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

package org.consulkv.http.definition;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.config.definition.DefinitionFields;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonDocument;
import org.consulkv.server.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// The fields of a definition in a request body, in any spelling that [DefinitionFieldNames]
/// allows.
public final class DefinitionBodyFields implements DefinitionFields<JsonDecodeException> {
  private final JsonObject object;
  private final Map<String, String> spellings = new HashMap<>();

  public DefinitionBodyFields(JsonObject object) {
    this.object = object;
    object
        .names()
        .forEach(name -> spellings.putIfAbsent(DefinitionFields.normalizedName(name), name));
  }

  /// Refuses unknown fields.
  ///
  /// @throws JsonDecodeException if there is a field with another name
  DefinitionBodyFields onlyKnows(List<String> names) throws JsonDecodeException {
    object.onlyKnows(names);
    return this;
  }

  /// The spelling of the name in the body.
  private String name(String name) {
    return spellings.getOrDefault(DefinitionFields.normalizedName(name), name);
  }

  @Override
  public boolean has(String name) {
    return object.has(name(name));
  }

  @Override
  public String text(String name) throws JsonDecodeException {
    return object.text(name(name));
  }

  @Override
  public boolean flag(String name) throws JsonDecodeException {
    return object.flag(name(name));
  }

  @Override
  public int integer(String name) throws JsonDecodeException {
    return object.int32(name(name));
  }

  /// A duration in Go's notation, or in nanoseconds; zero if the field is missing or has another
  /// type.
  @Override
  public Duration duration(String name) throws JsonDecodeException {
    Duration duration = object.looseDuration(name(name));
    return duration == null ? Duration.ZERO : duration;
  }

  @Override
  public @Nullable List<String> texts(String name) throws JsonDecodeException {
    return object.texts(name(name));
  }

  @Override
  public @Nullable Map<String, String> textMap(String name) throws JsonDecodeException {
    return object.textMap(name(name));
  }

  @Override
  public Map<String, List<String>> lists(String name) throws JsonDecodeException {
    Map<String, List<String>> lists = new LinkedHashMap<>();
    JsonObject map = object.object(name(name));
    if (map != null) {
      for (String key : map.names()) {
        List<String> values = map.texts(key);
        lists.put(key, values == null ? List.of() : values);
      }
    }
    return lists;
  }

  @Override
  public String document(String name) throws JsonDecodeException {
    try {
      return JsonDocument.parse(object.document(name(name)));
    } catch (SyntaxException e) {
      throw new JsonDecodeException(name + ": " + e.getMessage());
    }
  }

  @Override
  public @Nullable DefinitionBodyFields object(String name) throws JsonDecodeException {
    JsonObject inner = object.object(name(name));
    return inner == null ? null : nested(name, inner);
  }

  @Override
  public List<DefinitionFields<JsonDecodeException>> blocks(String name)
      throws JsonDecodeException {
    JsonObject inner = object.object(name(name));
    return inner == null ? List.of() : List.of(nested(name, inner));
  }

  @Override
  public List<DefinitionFields<JsonDecodeException>> objects(String name)
      throws JsonDecodeException {
    List<DefinitionFields<JsonDecodeException>> objects = new ArrayList<>();
    for (JsonObject inner : object.objects(name(name))) {
      objects.add(nested(name, inner));
    }
    return objects;
  }

  private static DefinitionBodyFields nested(String name, JsonObject inner)
      throws JsonDecodeException {
    return new DefinitionBodyFields(inner).onlyKnows(DefinitionFieldNames.of(name));
  }

  @Override
  public Map<String, DefinitionFields<JsonDecodeException>> objectMap(String name)
      throws JsonDecodeException {
    Map<String, DefinitionFields<JsonDecodeException>> objects = new LinkedHashMap<>();
    for (Map.Entry<String, JsonObject> entry : object.objectMap(name(name)).entrySet()) {
      objects.put(
          entry.getKey(),
          new DefinitionBodyFields(entry.getValue()).onlyKnows(DefinitionFieldNames.ADDRESS));
    }
    return objects;
  }
}

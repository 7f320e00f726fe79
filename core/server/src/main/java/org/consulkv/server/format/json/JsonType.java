package org.consulkv.server.format.json;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// The JSON form of values of one Java type. [JsonTypes] has the common ones, and a [JsonMapping]
/// is that of an object. Selectors, schemas and other formats are derived by a `switch` over the
/// kinds.
public sealed interface JsonType<V>
    permits JsonScalar,
        JsonMapping,
        JsonType.ListOf,
        JsonType.MapOf,
        JsonType.Converted,
        JsonType.Custom {
  void write(JsonGenerator json, V value);

  /// Reads a field; if it is missing, returns the zero value, or null if the type has none.
  @Nullable V read(FieldSource in, String name) throws JsonDecodeException;

  /// Whether [FieldOption#OMIT_EMPTY] omits the value.
  boolean isEmpty(V value);

  default JsonType<List<V>> list() {
    return new ListOf<>(this);
  }

  /// An object with arbitrary keys.
  default JsonType<Map<String, V>> map() {
    return new MapOf<>(this);
  }

  /// Another Java type with the same JSON form.
  default <W> JsonType<W> as(Function<W, V> encode, Decoder<V, W> decode) {
    return new Converted<>(this, encode, decode);
  }

  /// Another Java type with the same JSON form, which is only written.
  default <W> JsonType<W> from(Function<W, V> encode) {
    return as(
        encode,
        _ -> {
          throw new IllegalStateException("this type is only written");
        });
  }

  /// An object with this value as its only field, such as `{"Mode": "local"}`.
  default JsonType<V> inside(String name, FieldOption... options) {
    return JsonTypes.inside(name, this, options).as(JsonTypes.Box::new, JsonTypes.Box::content);
  }

  /// Converts or refuses a value that was read.
  interface Decoder<V, W> {
    @Nullable W decode(V value) throws JsonDecodeException;
  }

  interface Writer<V> {
    void write(JsonGenerator json, V value);
  }

  /// Reads a field, which may be missing.
  interface Reader<V> {
    @Nullable V read(FieldSource in, String name) throws JsonDecodeException;
  }

  /// A list of strings, numbers or objects.
  record ListOf<E>(JsonType<E> element) implements JsonType<List<E>> {
    @Override
    public void write(JsonGenerator json, List<E> list) {
      json.writeStartArray();
      for (E each : list) {
        element.write(json, each);
      }
      json.writeEndArray();
    }

    @Override
    @SuppressWarnings("unchecked") // The kind of the scalar determines E.
    public List<E> read(FieldSource in, String name) throws JsonDecodeException {
      List<E> list = new ArrayList<>();
      if (element instanceof JsonMapping<E> mapping) {
        for (FieldSource object : in.objects(name)) {
          list.add(mapping.read(object));
        }
      } else if (element instanceof Converted<?, E> converted) {
        return converted.readList(in, name);
      } else if (element.equals(JsonTypes.INT32)) {
        list.addAll((List<E>) in.int32s(name));
      } else if (element.equals(JsonTypes.NUMBER)) {
        list.addAll((List<E>) in.numbers(name));
      } else if (!element.equals(JsonTypes.TEXT)) {
        throw new IllegalStateException("a list of this type is only written: " + name);
      } else {
        list.addAll((List<E>) Objects.requireNonNullElse(in.texts(name), List.of()));
      }
      return list;
    }

    @Override
    public boolean isEmpty(List<E> list) {
      return list.isEmpty();
    }
  }

  /// A map of strings, lists of strings or objects.
  record MapOf<E>(JsonType<E> element) implements JsonType<Map<String, E>> {
    @Override
    public void write(JsonGenerator json, Map<String, E> map) {
      json.writeStartObject();
      for (Map.Entry<String, E> entry : map.entrySet()) {
        json.writeName(entry.getKey());
        element.write(json, entry.getValue());
      }
      json.writeEndObject();
    }

    @Override
    @SuppressWarnings("unchecked") // The type of the elements determines E.
    public Map<String, E> read(FieldSource in, String name) throws JsonDecodeException {
      Map<String, E> map = new LinkedHashMap<>();
      if (element instanceof JsonMapping<E> mapping) {
        for (var entry : in.objectMap(name).entrySet()) {
          map.put(entry.getKey(), mapping.read(entry.getValue()));
        }
      } else if (element instanceof ListOf<?> texts && texts.element().equals(JsonTypes.TEXT)) {
        map.putAll((Map<String, E>) in.textLists(name));
      } else if (!element.equals(JsonTypes.TEXT)) {
        throw new IllegalStateException("a map of this type is only written: " + name);
      } else {
        map.putAll((Map<String, E>) Objects.requireNonNullElse(in.textMap(name), Map.of()));
      }
      return map;
    }

    @Override
    public boolean isEmpty(Map<String, E> map) {
      return map.isEmpty();
    }
  }

  /// See [#as].
  record Converted<B, W>(JsonType<B> base, Function<W, B> encode, Decoder<B, W> decoder)
      implements JsonType<W> {
    @Override
    public void write(JsonGenerator json, W value) {
      base.write(json, encode.apply(value));
    }

    @Override
    public @Nullable W read(FieldSource in, String name) throws JsonDecodeException {
      B value = base.read(in, name);
      return value == null ? null : decoder.decode(value);
    }

    private List<W> readList(FieldSource in, String name) throws JsonDecodeException {
      List<W> list = new ArrayList<>();
      for (B each : new ListOf<>(base).read(in, name)) {
        W decoded = decoder.decode(each);
        if (decoded != null) {
          list.add(decoded);
        }
      }
      return list;
    }

    @Override
    public boolean isEmpty(W value) {
      return base.isEmpty(encode.apply(value));
    }
  }

  /// A value with a writer and reader of its own. It is never empty, and filters cannot select it.
  ///
  /// @param schema a type with the same schema; for other formats than JSON, also with the same
  ///   Java type
  record Custom<V>(JsonType<?> schema, Writer<V> writer, Reader<V> reader) implements JsonType<V> {
    @Override
    public void write(JsonGenerator json, V value) {
      writer.write(json, value);
    }

    @Override
    public @Nullable V read(FieldSource in, String name) throws JsonDecodeException {
      return reader.read(in, name);
    }

    @Override
    public boolean isEmpty(V value) {
      return false;
    }
  }
}

package org.consulkv.server.format.json;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.format.json.JsonScalar.Kind;

/// The common types of fields.
public final class JsonTypes {
  public static final JsonType<String> TEXT = new JsonScalar<>(Kind.TEXT);
  public static final JsonType<Boolean> FLAG = new JsonScalar<>(Kind.FLAG);
  public static final JsonType<Integer> INT32 = new JsonScalar<>(Kind.INT32);
  public static final JsonType<Long> INT64 = new JsonScalar<>(Kind.INT64);
  public static final JsonType<Long> UNSIGNED = new JsonScalar<>(Kind.UNSIGNED);
  public static final JsonType<Double> NUMBER = new JsonScalar<>(Kind.NUMBER);

  /// Written in Go's notation, such as `1m30s`; also read from a number of nanoseconds.
  public static final JsonType<Duration> DURATION = new JsonScalar<>(Kind.DURATION);

  /// Written as a number of nanoseconds; also read from Go's notation.
  public static final JsonType<Duration> NANOS = new JsonScalar<>(Kind.NANOS);

  /// RFC 3339. A missing time and Go's zero time are read as null.
  public static final JsonType<Instant> TIME = new JsonScalar<>(Kind.TIME);

  public static final JsonType<Bytes> BASE64 = new JsonScalar<>(Kind.BASE64);

  /// An object with any content, held as the text of a [JsonDocument].
  public static final JsonType<String> DOCUMENT = new JsonScalar<>(Kind.DOCUMENT);

  public static final JsonType<List<String>> TEXTS = TEXT.list();
  public static final JsonType<Map<String, String>> TEXT_MAP = TEXT.map();

  /// Nested maps, collections, strings, numbers and booleans in an object. It is only written.
  public static final JsonType<Object> ANY =
      new JsonType.Custom<>(
          DOCUMENT,
          Json::value,
          (_, name) -> {
            throw new IllegalStateException(name + " is only written");
          });

  private static final Map<Type, JsonType<?>> DEFAULTS =
      Map.of(
          String.class, TEXT,
          boolean.class, FLAG,
          int.class, INT32,
          long.class, INT64,
          double.class, NUMBER,
          Double.class, NUMBER,
          Duration.class, DURATION,
          Instant.class, TIME,
          Bytes.class, BASE64);

  private JsonTypes() {}

  /// The only field of an object.
  record Box<V>(V content) {}

  @SuppressWarnings("unchecked") // A class literal has no type arguments.
  static <V> JsonMapping<Box<V>> inside(String name, JsonType<V> type, FieldOption... options) {
    return JsonMapping.of((Class<Box<V>>) (Class<?>) Box.class)
        .field(name, "content", type, options);
  }

  /// The type of a field that declares none.
  static JsonType<?> of(Type java) {
    if (java instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      if (generic.getRawType().equals(List.class)) {
        return of(arguments[0]).list();
      } else if (generic.getRawType().equals(Map.class)) {
        return of(arguments[1]).map();
      } else if (generic.getRawType().equals(Optional.class)) {
        return of(arguments[0]);
      }
    }
    JsonType<?> type = DEFAULTS.get(java);
    if (type == null) {
      throw new IllegalArgumentException("a field must declare the JSON type of " + java);
    }
    return type;
  }
}

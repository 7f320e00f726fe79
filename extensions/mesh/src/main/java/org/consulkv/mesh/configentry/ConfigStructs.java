package org.consulkv.mesh.configentry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consulkv.base.text.GoDuration;
import org.consulkv.mesh.configentry.FieldType.ListOf;
import org.consulkv.mesh.configentry.FieldType.MapOf;
import org.consulkv.mesh.configentry.FieldType.Scalar;
import org.consulkv.mesh.configentry.FieldType.Struct;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Flag;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.jspecify.annotations.Nullable;

/// Converts configuration entries from and to the form in Consul's snapshots, which has every field
/// of a kind, with a zero value if it is not set.
public final class ConfigStructs {
  private ConfigStructs() {}

  /// Like [ConfigEntries#parse], but ignores unknown fields with a zero value, which later releases
  /// of Consul write.
  public static ConfigEntry parse(String kind, Fields given) {
    ConfigEntries.requireKind(kind, ErrorKind.BAD_REQUEST);
    Fields known = (Fields) prune(ConfigKinds.fields(kind).orElseThrow(), given);
    return ConfigEntries.parse(known.with("Kind", new Text(kind)));
  }

  private static ConfigValue prune(FieldType type, ConfigValue value) {
    if (type instanceof ListOf list && value instanceof Items items) {
      return new Items(items.items().stream().map(item -> prune(list.element(), item)).toList());
    }
    if (type instanceof Scalar || !(value instanceof Fields given)) {
      return value;
    }
    Map<String, ConfigValue> kept = new LinkedHashMap<>();
    given
        .fields()
        .forEach((name, inner) -> {
          Optional<FieldType> known = typeOf(type, name);
          if (known.isPresent()) {
            kept.put(name, prune(known.get(), inner));
          } else if (!isZero(inner)) {
            kept.put(name, inner);
          }
        });
    return new Fields(kept);
  }

  private static Optional<FieldType> typeOf(FieldType parent, String name) {
    return switch (parent) {
      case MapOf map -> Optional.of(map.value());
      case Struct struct ->
          struct.fields().stream()
              .filter(field -> field.name().equals(name))
              .map(FieldType.Field::type)
              .findFirst();
      case ListOf _, Scalar _ -> Optional.empty();
    };
  }

  static boolean isZero(ConfigValue value) {
    return switch (value) {
      case Absent _ -> true;
      case Text text -> text.text().isEmpty();
      case Numeric number -> number.number() == 0;
      case Flag flag -> !flag.flag();
      case Items list -> list.items().isEmpty();
      case Fields map -> map.fields().values().stream().allMatch(ConfigStructs::isZero);
    };
  }

  /// Returns all fields of an entry's kind as maps, lists, [Long], [Duration], [ConfigValue] and
  /// null.
  public static Map<String, @Nullable Object> typed(ConfigEntry entry) {
    return struct(ConfigKinds.fields(entry.kind()).orElseThrow(), entry.data());
  }

  private static Map<String, @Nullable Object> struct(Struct struct, Fields given) {
    Map<String, @Nullable Object> fields = new TreeMap<>();
    for (FieldType.Field field : struct.fields()) {
      if (field.later() && !given.has(field.name())) {
        continue;
      }
      // For Consul, 0 in the limits of an upstream is a limit. Here it stands for "not set".
      boolean unset =
          field.isAlwaysStored()
              && field.type() == Scalar.INTEGER
              && given.number(field.name()) == 0;
      fields.put(field.name(), unset ? null : convert(field.type(), given.get(field.name())));
    }
    return fields;
  }

  private static @Nullable Object convert(FieldType type, @Nullable ConfigValue value) {
    return switch (type) {
      case Scalar.TEXT, Scalar.WORD -> value == null ? new Text("") : value;
      case Scalar.FLAG -> value == null ? new Flag(false) : value;
      case Scalar.DECIMAL, Scalar.OPAQUE -> value;
      case Scalar.INTEGER -> value instanceof Numeric(double number) ? (long) number : 0L;
      case Scalar.DURATION, Scalar.NANOS ->
          value instanceof Text(String text) ? GoDuration.parse(text) : Duration.ZERO;
      case Struct struct -> value instanceof Fields fields ? struct(struct, fields) : null;
      case ListOf list -> {
        if (!(value instanceof Items given)) {
          yield null;
        }
        List<@Nullable Object> items = new ArrayList<>();
        given.items().forEach(item -> items.add(convert(list.element(), item)));
        yield items;
      }
      case MapOf map -> {
        if (!(value instanceof Fields given)) {
          yield null;
        }
        Map<String, @Nullable Object> entries = new TreeMap<>();
        given.fields().forEach((name, entry) -> entries.put(name, convert(map.value(), entry)));
        yield entries;
      }
    };
  }
}

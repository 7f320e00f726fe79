package org.consulkv.interop.snapshot;

import static org.consulkv.server.format.json.FieldOption.AFTER_CONSUL_1_10;
import static org.consulkv.server.format.json.FieldOption.FILTER_ONLY;
import static org.consulkv.server.format.json.FieldOption.INPUT_ONLY;
import static org.consulkv.server.format.json.FieldOption.NULLABLE;
import static org.consulkv.server.format.json.JsonTypes.DOCUMENT;
import static org.consulkv.server.format.json.JsonTypes.UNSIGNED;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.consulkv.server.format.json.FieldSource;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonScalar;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.format.json.MappedField;
import org.jspecify.annotations.Nullable;

/// Converts objects to and from records of Consul by their JSON mappings, whose fields have the
/// same names there.
final class MappedRecords {
  private MappedRecords() {}

  /// Reads an object that has indexes.
  ///
  /// @param required the texts that must not be empty
  /// @throws IllegalArgumentException if a field is invalid
  static <T> T read(JsonMapping<T> mapping, RecordFields in, String... required) {
    for (String name : required) {
      var _ = in.requiredText(name);
    }
    var _ = in.createIndex();
    var _ = in.modifyIndex();
    try {
      return mapping.read(new Source(in));
    } catch (JsonDecodeException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /// Writes empty fields too, as Consul does.
  static <T> RecordBuilder write(JsonMapping<T> mapping, T value) {
    var record = new RecordBuilder();
    for (MappedField field : mapping.fields()) {
      Object part = field.get(value);
      boolean isEmpty = part == null || field.type().isEmpty(part);
      if (!field.has(FILTER_ONLY)
          && !field.has(INPUT_ONLY)
          && !(isEmpty && field.has(AFTER_CONSUL_1_10))) {
        boolean isNil = !field.has(NULLABLE) && part instanceof List<?> && isEmpty;
        record.with(field.name(), part == null || isNil ? null : plain(field.type(), part));
      }
    }
    return record;
  }

  @SuppressWarnings("unchecked") // The JSON type determines the class of the value.
  private static @Nullable Object plain(JsonType<?> type, Object value) {
    return switch (type) {
      case JsonScalar<?> _ when type.equals(DOCUMENT) -> Documents.fromJson((String) value);
      case JsonScalar<?> _ when type.equals(UNSIGNED) && (Long) value < 0 ->
          new RecordBuilder.Unsigned((Long) value);
      case JsonScalar<?> _ -> value;
      case JsonMapping<?> mapping -> write((JsonMapping<Object>) mapping, value);
      case JsonType.ListOf<?> list ->
          ((List<Object>) value).stream().map(each -> plain(list.element(), each)).toList();
      case JsonType.MapOf<?> map -> {
        Map<String, @Nullable Object> entries = new LinkedHashMap<>();
        ((Map<String, Object>) value)
            .forEach((key, each) -> entries.put(key, plain(map.element(), each)));
        yield entries;
      }
      case JsonType.Converted<?, ?> converted ->
          plain(converted.base(), ((Function<Object, Object>) converted.encode()).apply(value));
      case JsonType.Custom<?> custom -> plain(custom.schema(), value);
    };
  }

  private record Source(RecordFields in) implements FieldSource {
    /// Consul uses no aliases.
    @Override
    public List<String> names() {
      return List.of();
    }

    @Override
    public boolean has(String name) {
      return in.has(name);
    }

    @Override
    public String text(String name) {
      return in.text(name);
    }

    @Override
    public boolean flag(String name) {
      return in.flag(name);
    }

    @Override
    public long integer(String name) {
      return in.number(name);
    }

    @Override
    public int int32(String name) {
      return in.int32(name);
    }

    @Override
    public Duration duration(String name) {
      return in.duration(name);
    }

    @Override
    public @Nullable List<String> texts(String name) {
      return in.textsOrNull(name);
    }

    @Override
    public @Nullable Map<String, String> textMap(String name) {
      return in.mapOrNull(name, RecordFields::text);
    }

    @Override
    public Map<String, List<String>> textLists(String name) {
      return Objects.requireNonNullElse(in.mapOrNull(name, RecordFields::texts), Map.of());
    }

    @Override
    public String document(String name) {
      return Documents.toJson(in.document(name));
    }

    @Override
    public @Nullable Source object(String name) {
      return has(name) ? new Source(in.object(name)) : null;
    }

    @Override
    public List<Source> objects(String name) {
      return in.objects(name, Source::new);
    }

    @Override
    public Map<String, Source> objectMap(String name) {
      Map<String, Source> map = in.mapOrNull(name, (all, key) -> new Source(all.object(key)));
      return Objects.requireNonNullElse(map, Map.of());
    }
  }
}

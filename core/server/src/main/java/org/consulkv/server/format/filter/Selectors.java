package org.consulkv.server.format.filter;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.consulkv.base.collection.HashTables;
import org.consulkv.server.format.filter.Expression.Match;
import org.consulkv.server.format.filter.Field.FlagField;
import org.consulkv.server.format.filter.Field.ListField;
import org.consulkv.server.format.filter.Field.MapField;
import org.consulkv.server.format.filter.Field.NumberField;
import org.consulkv.server.format.filter.Field.ObjectField;
import org.consulkv.server.format.filter.Field.TextField;
import org.consulkv.server.format.filter.Field.TextListField;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonScalar;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.server.format.json.MappedField;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The fields that filters can select in one type of value, by their names in JSON, which are
/// case-sensitive.
///
/// Threading: immutable, so thread-safe.
public final class Selectors<T> {
  private final Map<String, Field<T>> fields;

  private Selectors(Map<String, Field<T>> fields) {
    this.fields = fields;
  }

  public static <T> Builder<T> builder() {
    return new Builder<>();
  }

  /// The selectors of all written fields of a mapping, except those with `NO_FILTER` and those of
  /// types that filters cannot compare, such as durations.
  public static <T> Selectors<T> of(JsonMapping<T> mapping) {
    Map<String, Field<T>> fields = new LinkedHashMap<>();
    for (MappedField field : mapping.fields()) {
      if (!field.has(FieldOption.NO_FILTER) && !field.has(FieldOption.INPUT_ONLY)) {
        Field<T> selector = selector(field.type(), field::get);
        if (selector != null) {
          fields.put(field.name(), selector);
        }
      }
    }
    return new Selectors<>(fields);
  }

  @SuppressWarnings("unchecked") // The JSON type determines the class of the value.
  private static <T> @Nullable Field<T> selector(
      JsonType<?> type, Function<T, @Nullable Object> get) {
    return switch (type) {
      case JsonScalar<?> scalar ->
          switch (scalar.kind()) {
            case TEXT -> new TextField<>(owner -> get.apply(owner) instanceof String s ? s : "");
            case FLAG -> new FlagField<>(owner -> get.apply(owner) instanceof Boolean b && b);
            case INT32, INT64, UNSIGNED ->
                new NumberField<>(
                    owner -> get.apply(owner) instanceof Number n ? n.longValue() : 0);
            case NUMBER, DURATION, NANOS, TIME, BASE64, DOCUMENT -> null;
          };
      case JsonMapping<?> inner -> new ObjectField<>(get, of((JsonMapping<Object>) inner));
      case JsonType.ListOf<?> list ->
          list(list.element(), owner -> (List<Object>) get.apply(owner));
      case JsonType.MapOf<?> map -> {
        Field<Object> entry = selector(map.element(), value -> value);
        yield entry == null
            ? null
            : new MapField<T, Object>(owner -> (Map<String, Object>) get.apply(owner), entry);
      }
      case JsonType.Converted<?, ?> converted -> {
        var encode = (Function<Object, Object>) converted.encode();
        yield selector(
            converted.base(),
            owner -> Optional.ofNullable(get.apply(owner)).map(encode).orElse(null));
      }
      case JsonType.Custom<?> _ -> null;
    };
  }

  @SuppressWarnings("unchecked") // The JSON type determines the class of the elements.
  private static <T> @Nullable Field<T> list(
      JsonType<?> element, Function<T, @Nullable List<Object>> get) {
    if (element instanceof JsonMapping<?> inner) {
      return new ListField<>(get, of((JsonMapping<Object>) inner));
    }
    if (element instanceof JsonType.Converted<?, ?> converted) {
      var encode = (Function<Object, Object>) converted.encode();
      return list(
          converted.base(),
          owner -> {
            List<Object> all = get.apply(owner);
            return all == null ? null : all.stream().map(encode).toList();
          });
    }
    return element.equals(JsonTypes.TEXT)
        ? new TextListField<>(owner -> (List<String>) (List<?>) get.apply(owner))
        : null;
  }

  /// Whether filters may use `<`, `<=`, `>` and `>=`. Elsewhere they are syntax errors, as in
  /// Consul.
  boolean hasOrder() {
    return fields.values().stream().anyMatch(field -> field instanceof Field.OrderedField);
  }

  /// Compiles one comparison.
  ///
  /// @param depth number of the selector's parts that were resolved
  Predicate<T> matching(Match match, int depth) {
    Field<T> field =
        depth < match.selector().size() ? fields.get(match.selector().get(depth)) : null;
    if (field == null) {
      throw Field.unknown(match);
    }
    return field.matching(match, depth + 1);
  }

  public static final class Builder<T> {
    private final Map<String, Field<T>> fields = new LinkedHashMap<>();

    private Builder() {}

    public Builder<T> text(String name, Function<T, String> value) {
      return field(name, new TextField<>(value));
    }

    /// An unsigned number that also supports `<`, `<=`, `>` and `>=`.
    public Builder<T> ordered(String name, ToLongFunction<T> value) {
      return field(name, new Field.OrderedField<>(value));
    }

    /// A document of any structure.
    public Builder<T> json(String name, Function<T, JsonNode> value) {
      return field(name, new JsonField<>(value));
    }

    /// A map of strings with arbitrary keys; null is an empty map.
    public Builder<T> textMap(String name, Function<T, @Nullable Map<String, String>> value) {
      return field(name, new MapField<>(value, new TextField<>(text -> text)));
    }

    /// A map of lists with arbitrary keys; null is an empty map.
    public Builder<T> textListMap(
        String name, Function<T, @Nullable Map<String, List<String>>> value) {
      return field(name, new MapField<>(value, new TextListField<>(texts -> texts)));
    }

    /// A nested object; null if it is missing.
    public <V> Builder<T> object(String name, Function<T, @Nullable V> value, Selectors<V> inner) {
      return field(name, new ObjectField<>(value, inner));
    }

    private Builder<T> field(String name, Field<T> field) {
      fields.put(name, field);
      return this;
    }

    public Selectors<T> build() {
      return new Selectors<>(HashTables.copyOf(fields));
    }
  }
}

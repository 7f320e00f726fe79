package org.consulkv.server.format.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.consulkv.net.Ascii;
import org.consulkv.server.format.json.RecordAccess.Component;
import org.consulkv.server.format.json.RecordAccess.Draft;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.io.SerializedString;

/// One field of a [JsonMapping].
///
/// Threading: immutable.
public final class MappedField {
  private final SerializedString name;
  private final JsonType<Object> type;
  private final Origin origin;
  private final List<FieldOption> options;
  private final List<String> aliases = new ArrayList<>();
  private final @Nullable Component holder;
  private final Component[] steps;

  /// The default, if it is an object. Most values share this instance, so it is encoded only once.
  private final @Nullable Object usual;

  private final SerializedString usualJson;
  private final boolean omitEmpty;
  private final boolean omitNull;
  private final boolean emptyAsNull;
  private final boolean nullAsEmpty;
  private final boolean isPlainText;
  private final boolean isOutputOnly;
  private final boolean isNullable;

  /// The options that decide how the field is read; the last declared is the first.
  private final FieldOption[] readOptions;

  /// The place of a field's value in its owner.
  ///
  /// @param path components that lead to the value, or to the argument of the function
  /// @param function computes a value that is only written; null for a component
  /// @param group whether the field is an object with further components of the record at the path
  record Origin(
      List<Component> path, @Nullable Function<Object, @Nullable Object> function, boolean group) {}

  @SuppressWarnings("unchecked") // The declaration pairs the type with the origin.
  MappedField(String name, JsonType<?> type, Origin origin, List<FieldOption> options) {
    this.name = new SerializedString(name);
    this.type = (JsonType<Object>) type;
    this.origin = origin;
    this.options = List.copyOf(options);
    List<Component> path = origin.path();
    boolean isNested = path.size() > (origin.function() != null || origin.group() ? 0 : 1);
    holder = isNested ? path.getFirst() : null;
    steps = path.subList(isNested ? 1 : 0, path.size()).toArray(new Component[0]);
    isOutputOnly = has(FieldOption.OUTPUT_ONLY);
    isNullable =
        has(FieldOption.NULLABLE) || (!path.isEmpty() && path.getLast().type() == Optional.class);
    omitEmpty = has(FieldOption.OMIT_EMPTY);
    omitNull = omitEmpty || has(FieldOption.OMIT_NULL);
    nullAsEmpty = has(FieldOption.NULL_AS_EMPTY);
    emptyAsNull = has(FieldOption.EMPTY_AS_NULL);
    isPlainText =
        type instanceof JsonScalar<?> scalar
            && scalar.kind() == JsonScalar.Kind.TEXT
            && !emptyAsNull;
    Object fallback = null;
    String encoded = "";
    List<FieldOption> forReading = new ArrayList<>();
    for (FieldOption option : options) {
      if (option instanceof FieldOption.ReadBy || option instanceof FieldOption.Default) {
        forReading.addFirst(option);
      }
      if (option instanceof FieldOption.Aliases(List<String> names)) {
        aliases.addAll(names);
      } else if (option instanceof FieldOption.Default(Object value)
          && this.type instanceof JsonMapping<Object> mapping) {
        fallback = value;
        encoded = new String(mapping.bytes(value), UTF_8);
      }
    }
    readOptions = forReading.toArray(new FieldOption[0]);
    usual = omitEmpty || emptyAsNull ? null : fallback;
    usualJson = new SerializedString(encoded);
  }

  public String name() {
    return name.getValue();
  }

  public JsonType<Object> type() {
    return type;
  }

  public boolean has(FieldOption option) {
    return options.contains(option);
  }

  public boolean hasDefault() {
    return options.stream().anyMatch(FieldOption.Default.class::isInstance);
  }

  /// Whether the value is computed, and so is never read.
  public boolean isComputed() {
    return origin.function() != null;
  }

  /// The value of this field in an object of the mapping's type.
  public @Nullable Object get(Object owner) {
    return getFrom(holder == null ? owner : holder.get(owner));
  }

  /// The first component of a path with several; null if the owner holds the value itself.
  @Nullable Component holder() {
    return holder;
  }

  /// @param start the value of the [#holder], or the owner if there is none
  private @Nullable Object getFrom(@Nullable Object start) {
    Object value = start;
    for (int i = 0; i < steps.length && value != null; i++) {
      value = steps[i].get(value);
    }
    if (value != null && origin.function() != null) {
      value = origin.function().apply(value);
    }
    return value instanceof Optional<?> optional ? optional.orElse(null) : value;
  }

  List<String> aliases() {
    return aliases;
  }

  MappedField named(String other) {
    return new MappedField(other, type, origin, options);
  }

  MappedField typed(JsonType<?> other) {
    return new MappedField(name(), other, origin, options);
  }

  MappedField with(List<FieldOption> added, List<FieldOption> removed) {
    List<FieldOption> all = new ArrayList<>(options);
    // removeAll would link the `equals` of the options that are records (ADR 0261).
    removed.forEach(option -> all.removeIf(option::equals));
    all.addAll(added);
    return new MappedField(name(), type, origin, all);
  }

  /// The same field in a record that contains this field's owner at the path.
  MappedField below(List<Component> prefix) {
    List<Component> path = new ArrayList<>(prefix);
    path.addAll(origin.path());
    var moved = new Origin(path, origin.function(), origin.group());
    return new MappedField(name(), type, moved, options);
  }

  /// @param start as for [#getFrom]
  @SuppressWarnings("ReferenceEquality") // An equal value is written in the same way, but slower.
  void write(JsonGenerator json, @Nullable Object start) {
    Object value = getFrom(start);
    if (value == null) {
      if (!omitNull) {
        json.writeName(name);
        writeNull(json);
      }
    } else if (value instanceof String text && isPlainText) {
      if (!omitEmpty || !text.isEmpty()) {
        json.writeName(name);
        json.writeString(text);
      }
    } else if (value == usual && json.getPrettyPrinter() == null) {
      json.writeName(name);
      json.writeRawValue(usualJson);
    } else if (!(omitEmpty || emptyAsNull) || !type.isEmpty(value)) {
      json.writeName(name);
      type.write(json, value);
    } else if (!omitEmpty) {
      json.writeName(name);
      json.writeNull();
    }
  }

  private void writeNull(JsonGenerator json) {
    if (!nullAsEmpty) {
      json.writeNull();
    } else if ((JsonType<?>) type instanceof JsonType.ListOf<?>) {
      json.writeStartArray();
      json.writeEndArray();
    } else {
      json.writeStartObject();
      json.writeEndObject();
    }
  }

  void read(FieldSource in, Draft draft) throws JsonDecodeException {
    if (isComputed() || (isOutputOnly && in.isRequest())) {
      return;
    }
    String given = spelling(in);
    if (origin.group() && type instanceof JsonMapping<Object> group) {
      FieldSource inner = in.object(given);
      group.readInto(inner == null ? JsonObject.EMPTY : inner, draft.at(origin.path()));
      return;
    }
    for (FieldOption option : readOptions) {
      if (option instanceof FieldOption.ReadBy(JsonType.Reader<?> reader)) {
        draft.set(origin.path(), reader.read(in, given));
        return;
      } else if (option instanceof FieldOption.Default(Object value) && !in.has(given)) {
        draft.set(origin.path(), value);
        return;
      }
    }
    if (in.has(given)) {
      draft.set(origin.path(), type.read(in, given));
    } else if (!draft.hasDefaults()) {
      draft.set(origin.path(), isNullable ? null : type.read(in, given));
    }
  }

  /// The first of the field's names in the source.
  private String spelling(FieldSource in) {
    if (!aliases.isEmpty()) {
      for (String given : in.names()) {
        if (Ascii.same(given, name()) || aliases.stream().anyMatch(it -> Ascii.same(given, it))) {
          return given;
        }
      }
    }
    return name();
  }
}

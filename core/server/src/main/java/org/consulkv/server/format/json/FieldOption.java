package org.consulkv.server.format.json;

import java.util.List;

/// Changes how one field of a [JsonMapping] is written, read or filtered.
public sealed interface FieldOption {
  /// Not written if it is null, false, zero, empty, or an object whose fields are all empty.
  FieldOption OMIT_EMPTY = Flag.OMIT_EMPTY;

  /// Not written if it is null.
  FieldOption OMIT_NULL = Flag.OMIT_NULL;

  /// A list or map that is null is written as an empty one.
  FieldOption NULL_AS_EMPTY = Flag.NULL_AS_EMPTY;

  /// An empty value is written as `null`.
  FieldOption EMPTY_AS_NULL = Flag.EMPTY_AS_NULL;

  /// Read as null if it is missing, instead of as an empty value.
  FieldOption NULLABLE = Flag.NULLABLE;

  /// Set by the server. Requests may contain it, so that clients can send back what they read, but
  /// it is ignored there.
  FieldOption OUTPUT_ONLY = Flag.OUTPUT_ONLY;

  /// Never written.
  FieldOption INPUT_ONLY = Flag.INPUT_ONLY;

  /// Filters cannot select it.
  FieldOption NO_FILTER = Flag.NO_FILTER;

  /// Only filters know it.
  FieldOption FILTER_ONLY = Flag.FILTER_ONLY;

  /// Unknown to Consul 1.10, whose snapshots are exported: they contain it only if it is set.
  FieldOption AFTER_CONSUL_1_10 = Flag.AFTER_CONSUL_1_10;

  /// Further names under which the field is read.
  static FieldOption alias(String... names) {
    return new Aliases(List.of(names));
  }

  /// The value if the field is missing or `null`.
  static FieldOption orElse(Object value) {
    return new Default(value);
  }

  /// Replaces the type's reader, also for a missing field. It may look at other fields. If it
  /// returns null, the component is null.
  static FieldOption readBy(JsonType.Reader<?> reader) {
    return new ReadBy(reader);
  }

  /// The options without arguments.
  enum Flag implements FieldOption {
    OMIT_EMPTY,
    OMIT_NULL,
    NULL_AS_EMPTY,
    EMPTY_AS_NULL,
    NULLABLE,
    OUTPUT_ONLY,
    INPUT_ONLY,
    NO_FILTER,
    FILTER_ONLY,
    AFTER_CONSUL_1_10
  }

  /// See [#alias].
  record Aliases(List<String> names) implements FieldOption {}

  /// See [#orElse].
  record Default(Object value) implements FieldOption {}

  /// See [#readBy].
  record ReadBy(JsonType.Reader<?> reader) implements FieldOption {}
}

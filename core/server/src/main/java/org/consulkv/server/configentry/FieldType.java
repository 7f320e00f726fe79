package org.consulkv.server.configentry;

import java.util.List;

/// The type of a field of a configuration entry.
sealed interface FieldType {
  enum Scalar implements FieldType {
    TEXT,
    /// Text that is compared without case and kept in lower case.
    WORD,
    INTEGER,
    DECIMAL,
    FLAG,
    /// Go's notation, or a number of nanoseconds.
    DURATION,
    /// Any JSON object, kept as it is.
    OPAQUE
  }

  record ListOf(FieldType element) implements FieldType {}

  record MapOf(FieldType value) implements FieldType {}

  record Struct(List<Field> fields) implements FieldType {}

  /// @param always whether readers see the field even if it has its zero value
  /// @param later whether Consul added the field after 1.10, so that exports omit it unless it is
  ///   set
  record Field(String name, FieldType type, boolean always, boolean later) {
    static Field optional(String name, FieldType type) {
      return new Field(name, type, false, false);
    }

    static Field always(String name, FieldType type) {
      return new Field(name, type, true, false);
    }

    static Field later(String name, FieldType type) {
      return new Field(name, type, false, true);
    }
  }

  static Struct struct(Field... fields) {
    return new Struct(List.of(fields));
  }
}

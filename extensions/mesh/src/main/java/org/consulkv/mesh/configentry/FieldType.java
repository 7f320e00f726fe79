package org.consulkv.mesh.configentry;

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
    /// A duration that answers have as a number of nanoseconds.
    NANOS,
    /// Any JSON object, kept as it is.
    OPAQUE
  }

  record ListOf(FieldType element) implements FieldType {}

  record MapOf(FieldType value) implements FieldType {}

  record Struct(List<Field> fields) implements FieldType {}

  /// The treatment of a field's zero value.
  enum Zero {
    OMITTED,
    /// Stored and returned, also if the field was not given.
    ALWAYS,
    /// Stored if it was given, because it differs from the default.
    KEPT,
    /// Not stored, but added to answers. Only for numbers.
    ANSWERED
  }

  /// @param sinceMinor all releases of Consul from 1.`sinceMinor` on have the field; 0 if it is as
  ///   old as the enclosing one. If uncertain, it is too high, which only refuses an export.
  record Field(String name, FieldType type, Zero zero, int sinceMinor) {
    /// Marks a field that not even Consul 2.0 is known to have.
    static final int AFTER_1_X = 100;

    static Field optional(String name, FieldType type) {
      return new Field(name, type, Zero.OMITTED, 0);
    }

    static Field always(String name, FieldType type) {
      return new Field(name, type, Zero.ALWAYS, 0);
    }

    static Field since(int minor, String name, FieldType type) {
      return new Field(name, type, Zero.OMITTED, minor);
    }

    Field with(Zero treatment) {
      return new Field(name, type, treatment, sinceMinor);
    }

    boolean isAlwaysStored() {
      return zero == Zero.ALWAYS;
    }

    /// Whether Consul added the field after 1.10, so that exports omit it unless it is set.
    boolean later() {
      return sinceMinor > 10;
    }
  }

  static Struct struct(Field... fields) {
    return new Struct(List.of(fields));
  }
}

package org.consulkv.http.schema;

import java.util.List;
import java.util.stream.Stream;

/// The type of a body, a field or a parameter in the OpenAPI document.
public sealed interface Schema
    permits ApiType, Schema.ListOf, Schema.MapOf, Schema.OrNull, Schema.AnyOf {
  record ListOf(Schema element) implements Schema {}

  record MapOf(Schema value) implements Schema {}

  record OrNull(Schema value) implements Schema {}

  record AnyOf(List<Schema> alternatives) implements Schema {}

  default Schema list() {
    return new ListOf(this);
  }

  /// A JSON object with any names, whose values have this type.
  default Schema map() {
    return new MapOf(this);
  }

  default Schema nullable() {
    return new OrNull(this);
  }

  default Schema or(Schema... others) {
    return new AnyOf(Stream.concat(Stream.of(this), Stream.of(others)).toList());
  }
}

package org.consulkv.interop.rpc.wire;

import java.util.Map;
import java.util.Set;

/// The type of a MessagePack value. It separates text from bytes and times, durations from numbers,
/// and names a map's fields. [Shapes] has those of Consul's protocol.

public sealed interface Shape {
  enum Scalar implements Shape {
    STR,
    BYTES,
    BOOL,
    INT,
    UINT,
    F32,
    F64,
    DUR,
    TIME,
    /// A value of any content. Its numbers are `f64`.
    ANY
  }

  record ListOf(Shape element) implements Shape {}

  /// A map with texts as keys.
  record MapOf(Shape element) implements Shape {}

  /// A value that is nil, and not its zero value, if it is missing.
  record Nilable(Shape value) implements Shape {}

  /// @param hidden the fields that the HTTP API does not accept
  /// @param values for some fields, the only texts that an element of a list in a reply may have
  record Struct(Map<String, Shape> fields, Set<String> hidden, Map<String, Set<String>> values)
      implements Shape {}
}

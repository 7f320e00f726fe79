package org.consulkv.faults.kv;

import java.util.Optional;

/// The result of an operation, as the client saw it.
public sealed interface Outcome<T> {
  /// It succeeded with this result.
  record Done<T>(T value) implements Outcome<T> {}

  /// It had no effect and never will.
  record Never<T>(String why) implements Outcome<T> {}

  /// It may have taken effect, or may do so later.
  record Unknown<T>(String why) implements Outcome<T> {}

  /// The result, if the operation is known to have succeeded.
  default Optional<T> done() {
    return this instanceof Done<T>(T value) ? Optional.of(value) : Optional.empty();
  }

  /// The result, for tests without faults.
  ///
  /// @throws AssertionError if the operation is not known to have succeeded
  default T get() {
    return done().orElseThrow(() -> new AssertionError(toString()));
  }
}

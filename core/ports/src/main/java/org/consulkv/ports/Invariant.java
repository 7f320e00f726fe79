package org.consulkv.ports;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;

/// Checks conditions that are only false if there is a bug. They are also checked in production: a
/// node with a broken invariant stops, because it could corrupt data.
public final class Invariant {
  private Invariant() {}

  /// Thrown when an invariant is broken. It must not be caught to continue.
  public static final class Broken extends Error {
    public Broken(String message) {
      super(message);
    }
  }

  /// @throws Broken if the condition is false, which stops the node
  @FormatMethod
  public static void check(boolean holds, @FormatString String message, Object... values) {
    if (!holds) {
      throw new Broken(String.format(java.util.Locale.ROOT, message, values));
    }
  }
}

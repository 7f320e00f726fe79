package org.consulkv.spring;

import org.jspecify.annotations.Nullable;

/// The log of the starter.
final class StarterLog {
  static final System.Logger LOG = System.getLogger("org.consulkv.spring");

  private StarterLog() {}

  static void warn(String message) {
    warn(message, null);
  }

  static void warn(String message, @Nullable Throwable cause) {
    LOG.log(System.Logger.Level.WARNING, message, cause);
  }
}

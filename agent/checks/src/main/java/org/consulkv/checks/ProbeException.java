package org.consulkv.checks;

import org.jspecify.annotations.Nullable;

/// A connection that failed or returned something unexpected. The message has Go's wording.
final class ProbeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ProbeException(String message, @Nullable Throwable cause) {
    super(
        message, cause, false,
        false); // no stack trace, because thousands of checks may fail at once
  }
}

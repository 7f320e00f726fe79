package org.consulkv.checks.probe;

import org.jspecify.annotations.Nullable;

/// A connection that failed or returned something unexpected. The message has Go's wording.
public final class ProbeException extends RuntimeException {
  public ProbeException(String message, @Nullable Throwable cause) {
    super(
        message, cause, false,
        false); // no stack trace, because thousands of checks may fail at once
  }
}

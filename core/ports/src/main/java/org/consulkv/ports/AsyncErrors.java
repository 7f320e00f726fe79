package org.consulkv.ports;

import java.util.concurrent.CompletionException;

/// Errors of futures.
public final class AsyncErrors {
  private AsyncErrors() {}

  /// Returns the error that a future failed with, without the [CompletionException] that dependent
  /// futures wrap around it.
  public static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}

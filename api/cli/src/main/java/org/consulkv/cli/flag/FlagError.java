package org.consulkv.cli.flag;

/// Invalid flags on the command line. The message has the wording of Go's `flag` package.
public final class FlagError extends Exception {
  FlagError(String message) {
    super(message, null, false, false);
  }

  /// The message, which is never null.
  public String text() {
    return String.valueOf(getMessage());
  }
}

package org.consulkv.protocol.json;

/// Invalid JSON. The message has the wording of Go's `encoding/json`.
public final class JsonError extends RuntimeException {
  private final int line;

  public JsonError(String message) {
    this(message, 0);
  }

  JsonError(String message, int line) {
    super(message, null, false, false);
    this.line = line;
  }

  /// The line of the error, counted from 1; 0 if it concerns no single line.
  public int line() {
    return line;
  }

  /// The message, which is never null.
  public String text() {
    return String.valueOf(getMessage());
  }
}

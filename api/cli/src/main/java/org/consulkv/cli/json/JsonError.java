package org.consulkv.cli.json;

/// Invalid JSON. The message has the wording of Go's `encoding/json`.
public final class JsonError extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public JsonError(String message) {
    super(message, null, false, false);
  }

  /// The message, which is never null.
  public String text() {
    return String.valueOf(getMessage());
  }
}

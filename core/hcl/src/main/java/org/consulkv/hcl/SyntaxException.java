package org.consulkv.hcl;

import java.util.List;

/// Text that is not HCL or JSON. The message has the position.
public final class SyntaxException extends Exception {
  private final int line;
  private final List<String> hints;

  SyntaxException(String message) {
    this(message, 0, List.of());
  }

  private SyntaxException(String message, int line, List<String> hints) {
    super(message);
    this.line = line;
    this.hints = hints;
  }

  static SyntaxException at(int line, int column, String message) {
    return new SyntaxException("At " + line + ":" + column + ": " + message, line, List.of());
  }

  SyntaxException withHint(String hint) {
    return new SyntaxException(String.valueOf(getMessage()), line, List.of(hint));
  }

  /// The line of the error, counted from 1; 0 if it is unknown.
  public int line() {
    return line;
  }

  /// How to correct a typical mistake; empty for others.
  public List<String> hints() {
    return hints;
  }
}

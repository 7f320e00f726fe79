package org.consulkv.cli.flag;

/// Invalid flags on the command line. The message has the wording of Go's `flag` package.
public final class FlagError extends Exception {
  private final String unknownName;

  FlagError(String message) {
    this(message, "");
  }

  private FlagError(String message, String unknownName) {
    super(message, null, false, false);
    this.unknownName = unknownName;
  }

  static FlagError unknown(String name) {
    return new FlagError("flag provided but not defined: -" + name, name);
  }

  /// The name of the flag that the command does not have; empty for other errors.
  public String unknownName() {
    return unknownName;
  }

  /// The message, which is never null.
  public String text() {
    return String.valueOf(getMessage());
  }
}

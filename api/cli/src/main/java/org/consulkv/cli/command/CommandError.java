package org.consulkv.cli.command;

/// Ends a command with a message on standard error and [ExitCode#FAILED].
public final class CommandError extends RuntimeException {
  public CommandError(String message) {
    super(message, null, false, false);
  }

  /// The message, which is never null.
  public String text() {
    return String.valueOf(getMessage());
  }
}

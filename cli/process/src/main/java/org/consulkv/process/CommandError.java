package org.consulkv.process;

import java.util.List;

/// Ends a command with a message on standard error and [ExitCode#FAILED].
public final class CommandError extends RuntimeException {
  /// What the error is about, as far as that selects further hints.
  public enum Subject {
    SURPLUS,
    FILE_CONTENT,
    OTHER
  }

  private final Subject subject;
  private final List<String> hints;

  public CommandError(String message) {
    this(message, List.of());
  }

  /// @param hints the next steps, which are printed after the message
  public CommandError(String message, List<String> hints) {
    this(message, Subject.OTHER, hints);
  }

  private CommandError(String message, Subject subject, List<String> hints) {
    super(message, null, false, false);
    this.subject = subject;
    this.hints = List.copyOf(hints);
  }

  /// An error about too many arguments. Hints on what was probably meant follow it.
  public static CommandError surplus(String message) {
    return new CommandError(message, Subject.SURPLUS, List.of());
  }

  /// An error that names a line of a file. No examples of the command follow it.
  public static CommandError inFile(String message) {
    return new CommandError(message, Subject.FILE_CONTENT, List.of());
  }

  public Subject subject() {
    return subject;
  }

  public List<String> hints() {
    return hints;
  }

  /// The message, which is never null.
  public String text() {
    return String.valueOf(getMessage());
  }
}

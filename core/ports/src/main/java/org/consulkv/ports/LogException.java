package org.consulkv.ports;

/// Why the result of a command is unknown, or why a read could not be confirmed.
public final class LogException extends RuntimeException {
  /// Says whether the command may have been applied.
  public enum Reason {
    /// There is no leader, or it is another server; the command was not appended.
    NO_LEADER,
    /// The disk is full or failing; the command was not acknowledged.
    STORAGE,
    /// Too many commands are waiting; the command was not appended.
    OVERLOADED,
    /// Another change of the members or of the leader is in progress; nothing was changed.
    CHANGING,
    /// The command exceeds the maximum size of a log entry; it was not appended.
    TOO_LARGE,
    /// The request is invalid for this log, or a server that it needs has not responded; nothing
    /// was changed.
    REFUSED,
    /// The result was lost: the command may have been applied, or may still be.
    UNKNOWN
  }

  private final Reason reason;

  public LogException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public LogException(Reason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}

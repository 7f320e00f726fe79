package org.consulkv.process;

/// The exit statuses of all commands.
public final class ExitCode {
  public static final int OK = 0;

  /// The command failed: invalid arguments, no connection, or an error from the agent.
  public static final int FAILED = 1;

  /// The request succeeded, but there is no result.
  public static final int NO_MATCH = 2;

  /// The examination succeeded, and found problems.
  public static final int PROBLEMS = 2;

  /// The request succeeded, and a health check is critical.
  public static final int CRITICAL = 3;

  /// There is no such command.
  public static final int UNKNOWN_COMMAND = 127;

  private ExitCode() {}
}

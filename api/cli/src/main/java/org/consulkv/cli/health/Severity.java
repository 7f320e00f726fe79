package org.consulkv.cli.health;

import org.consulkv.process.ExitCode;

/// The statuses of checks, the worst first.
public enum Severity {
  CRITICAL("critical", ExitCode.CRITICAL),
  WARNING("warning", ExitCode.NO_MATCH),
  PASSING("passing", ExitCode.OK);

  private final String text;
  private final int exitCode;

  Severity(String text, int exitCode) {
    this.text = text;
    this.exitCode = exitCode;
  }

  /// A status that the API does not define counts as critical.
  public static Severity of(String status) {
    return switch (status) {
      case "passing" -> PASSING;
      case "warning" -> WARNING;
      default -> CRITICAL;
    };
  }

  public String text() {
    return text;
  }

  /// The exit status of a command for which this is the worst status.
  public int exitCode() {
    return exitCode;
  }
}

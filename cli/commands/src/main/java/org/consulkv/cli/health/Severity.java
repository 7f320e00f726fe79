package org.consulkv.cli.health;

import java.util.Locale;
import org.consulkv.process.ExitCode;

/// The statuses of checks, the worst first.
public enum Severity {
  CRITICAL(ExitCode.CRITICAL),
  WARNING(ExitCode.NO_MATCH),
  PASSING(ExitCode.OK);

  private final int exitCode;

  Severity(int exitCode) {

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
    return name().toLowerCase(Locale.ROOT);
  }

  /// The exit status of a command for which this is the worst status.
  public int exitCode() {
    return exitCode;
  }
}

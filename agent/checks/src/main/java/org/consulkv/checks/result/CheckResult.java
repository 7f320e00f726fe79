package org.consulkv.checks.result;

/// The result of one run of a check.
public record CheckResult(CheckStatus status, String output) {
  public static CheckResult passing(String output) {
    return new CheckResult(CheckStatus.PASSING, output);
  }

  public static CheckResult warning(String output) {
    return new CheckResult(CheckStatus.WARNING, output);
  }

  public static CheckResult critical(String output) {
    return new CheckResult(CheckStatus.CRITICAL, output);
  }
}

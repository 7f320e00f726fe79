package org.consulkv.checks;

/// The result of one run of a check.
record CheckResult(CheckStatus status, String output) {
  static CheckResult passing(String output) {
    return new CheckResult(CheckStatus.PASSING, output);
  }

  static CheckResult warning(String output) {
    return new CheckResult(CheckStatus.WARNING, output);
  }

  static CheckResult critical(String output) {
    return new CheckResult(CheckStatus.CRITICAL, output);
  }
}

package org.consulkv.checks.result;

import java.util.Optional;
import org.consulkv.net.Ascii;

/// The status of a check, ordered from good to bad.
public enum CheckStatus {
  PASSING,
  WARNING,
  CRITICAL;

  private final String text = Ascii.lower(name());

  /// The API's name of the status: `passing`, `warning`, `critical`.
  public String text() {
    return text;
  }

  /// Returns the status with exactly this name in the API; empty for any other text.
  public static Optional<CheckStatus> of(String text) {
    return switch (text) {
      case "passing" -> Optional.of(PASSING);
      case "warning" -> Optional.of(WARNING);
      case "critical" -> Optional.of(CRITICAL);
      default -> Optional.empty();
    };
  }
}

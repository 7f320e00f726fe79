package org.consulkv.config.telemetry;

import java.util.Optional;
import org.consulkv.net.Ascii;

/// The severity of log messages, lowest first.
public enum LogLevel {
  TRACE,
  DEBUG,
  INFO,
  WARN,
  ERROR;

  /// Parses a configured level, in any case; `err` is accepted for `error`.
  public static Optional<LogLevel> parse(String text) {
    return switch (Ascii.upper(text)) {
      case "TRACE" -> Optional.of(TRACE);
      case "DEBUG" -> Optional.of(DEBUG);
      case "INFO" -> Optional.of(INFO);
      case "WARN" -> Optional.of(WARN);
      case "ERR", "ERROR" -> Optional.of(ERROR);
      default -> Optional.empty();
    };
  }
}

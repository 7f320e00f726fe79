package org.consulkv.config;

import java.time.Duration;

/// Logging: the keys `log_…` and those of syslog.
///
/// @param file path prefix of the log files; empty to write none
/// @param rotateBytes size at which a new file is started; 0 for no limit
/// @param rotateMaxFiles how many old files to keep; 0 for all, -1 for none
public record LogConfig(
    LogLevel level,
    boolean json,
    String file,
    long rotateBytes,
    Duration rotateDuration,
    int rotateMaxFiles,
    boolean syslog,
    String syslogFacility) {

  public static final LogConfig DEFAULT =
      new LogConfig(LogLevel.INFO, false, "", 0, Duration.ofHours(24), 0, false, "LOCAL0");

  /// Returns these settings with the reloadable ones of a newer configuration.
  LogConfig reloaded(LogConfig newer) {
    return new LogConfig(
        newer.level,
        json,
        file,
        rotateBytes,
        rotateDuration,
        rotateMaxFiles,
        syslog,
        syslogFacility);
  }
}

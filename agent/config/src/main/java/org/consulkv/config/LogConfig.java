package org.consulkv.config;

import java.time.Duration;
import org.consulkv.base.text.Ascii;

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

  public static final LogConfig DEFAULT = of(ConfigValues.defaults());

  static LogConfig of(ConfigValues values) {
    String level = values.nonEmptyText("log_level");
    return new LogConfig(
        LogLevel.parse(level)
            .orElseThrow(() ->
                new ConfigException(
                    "Invalid log level: "
                        + level
                        + ". Valid log levels are: [TRACE DEBUG INFO WARN ERR ERROR]")),
        values.flag("log_json"),
        values.text("log_file"),
        values.whole("log_rotate_bytes"),
        values.duration("log_rotate_duration"),
        values.integer("log_rotate_max_files"),
        values.flag("enable_syslog"),
        Ascii.upper(values.text("syslog_facility")));
  }
}

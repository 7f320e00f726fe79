package org.consulkv.config.telemetry;

import java.time.Duration;
import java.util.List;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.net.Ascii;

/// Logging: the keys `log_…` and those of syslog.
///
/// @param file path of the log file, or of its directory; empty to write none
/// @param rotateBytes size at which a new file is started; 0 for no limit
/// @param rotateMaxFiles how many old files to keep; 0 for all, -1 for none
/// @param slowRequestThreshold zero if no request counts as slow
public record LogConfig(
    LogLevel level,
    boolean json,
    String file,
    long rotateBytes,
    Duration rotateDuration,
    int rotateMaxFiles,
    boolean syslog,
    String syslogFacility,
    Duration slowRequestThreshold) {

  /// By their numbers in RFC 5424. Those without a name in syslog(3) are empty.
  private static final List<String> FACILITIES =
      List.of(
          "KERN",
          "USER",
          "MAIL",
          "DAEMON",
          "AUTH",
          "SYSLOG",
          "LPR",
          "NEWS",
          "UUCP",
          "CRON",
          "AUTHPRIV",
          "FTP",
          "",
          "",
          "",
          "",
          "LOCAL0",
          "LOCAL1",
          "LOCAL2",
          "LOCAL3",
          "LOCAL4",
          "LOCAL5",
          "LOCAL6",
          "LOCAL7");

  public static final LogConfig DEFAULT = of(ConfigValues.defaults());

  public LogConfig {
    if (slowRequestThreshold.isNegative()) {
      throw new ConfigException(
          "log_slow_request_threshold cannot be negative; use \"0s\" to disable the warnings");
    }
    if (syslog && (syslogFacility.isEmpty() || !FACILITIES.contains(syslogFacility))) {
      throw new ConfigException(
          "syslog_facility: invalid syslog facility \""
              + syslogFacility
              + "\"; use a name such as LOCAL0 or DAEMON");
    }
  }

  public int syslogFacilityNumber() {
    return FACILITIES.indexOf(syslogFacility);
  }

  public static LogConfig of(ConfigValues values) {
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
        Ascii.upper(values.text("syslog_facility")),
        values.duration("log_slow_request_threshold"));
  }
}

package org.consulkv.config.api;

import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;

/// `limits.request_limits`: how many requests per second one server accepts.
///
/// @param readRate infinite if negative
/// @param writeRate infinite if negative
public record RequestLimitConfig(Mode mode, double readRate, double writeRate) {
  public static final RequestLimitConfig DEFAULT = of(ConfigValues.defaults());

  /// The treatment of requests above the rate.
  public enum Mode {
    DISABLED,
    /// They are counted and logged.
    PERMISSIVE,
    /// They are also refused.
    ENFORCING
  }

  public RequestLimitConfig {
    readRate = readRate < 0 ? Double.POSITIVE_INFINITY : readRate;
    writeRate = writeRate < 0 ? Double.POSITIVE_INFINITY : writeRate;
  }

  static RequestLimitConfig of(ConfigValues values) {
    String name = values.nonEmptyText("limits.request_limits.mode");
    Mode mode =
        switch (name) {
          case "disabled" -> Mode.DISABLED;
          case "permissive" -> Mode.PERMISSIVE;
          case "enforcing" -> Mode.ENFORCING;
          default ->
              throw new ConfigException(
                  "limits.request_limits.mode cannot be \""
                      + name
                      + "\". Must be disabled, permissive or enforcing");
        };
    return new RequestLimitConfig(
        mode,
        values.number("limits.request_limits.read_rate"),
        values.number("limits.request_limits.write_rate"));
  }
}

package org.consulkv.config.api;

import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValidation;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.state.activity.ActivityRetention;

/// Reads the block `activity`. Only servers use it.
public final class ActivityConfig {
  /// Leaves room for the quota of a few rows in each interval.
  private static final long MIN_BYTES = 1 << 20;

  /// A read may visit all rows.
  private static final long MAX_BYTES = 256 << 20;

  private ActivityConfig() {}

  public static ActivityRetention of(ConfigValues values) {
    var retention =
        new ActivityRetention(
            values.duration("activity.max_age"), values.whole("activity.max_bytes"));
    ConfigValidation.requirePositive("activity.max_age", retention.maxAge());
    if (retention.maxBytes() < MIN_BYTES || retention.maxBytes() > MAX_BYTES) {
      throw new ConfigException(
          "activity.max_bytes must be from " + MIN_BYTES + " to " + MAX_BYTES);
    }
    return values.flag("activity.enabled") ? retention : ActivityRetention.OFF;
  }
}

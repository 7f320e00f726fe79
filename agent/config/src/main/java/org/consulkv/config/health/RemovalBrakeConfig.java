package org.consulkv.config.health;

import java.util.List;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValidation;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.server.discovery.removal.BrakeSettings;

/// Reads the block `removal_brake`.
public final class RemovalBrakeConfig {
  private static final String PERCENT = "removal_brake.failing_percent";
  private static final String MIN_FAILING = "removal_brake.min_failing";
  private static final String MAX_HOLD = "removal_brake.max_hold";

  private RemovalBrakeConfig() {}

  public static BrakeSettings of(ConfigValues values, boolean server) {
    var settings =
        new BrakeSettings(
            values.integer(PERCENT), values.integer(MIN_FAILING), values.duration(MAX_HOLD));
    if (settings.failingPercent() < 0 || settings.failingPercent() > 99) {
      throw new ConfigException(PERCENT + " must be between 1 and 99, or 0 to turn the brake off");
    }
    ConfigValidation.requirePositive(MIN_FAILING, settings.minFailing());
    ConfigValidation.requirePositive(MAX_HOLD, settings.maxHold());
    for (String key : List.of(MIN_FAILING, MAX_HOLD)) {
      if (values.has(key) && !values.has(PERCENT)) {
        throw new ConfigException(key + " requires " + PERCENT);
      }
    }
    if (settings.isOn() && !server) {
      throw new ConfigException(
          PERCENT + " requires 'server = true': set it on the servers, which client agents ask");
    }
    return settings;
  }
}

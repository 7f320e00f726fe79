package org.consulkv.config.api;

import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;

/// `cache`: how often the agent's cache may fetch the same response from the servers.
///
/// @param fetchRate `entry_fetch_rate`, fetches per second
/// @param fetchBurst `entry_fetch_max_burst`, fetches that may exceed the rate
public record CacheConfig(double fetchRate, int fetchBurst) {
  public static final CacheConfig DEFAULT = of(ConfigValues.defaults());

  public CacheConfig {
    if (!(fetchRate > 0)) {
      throw new ConfigException(
          "cache.entry_fetch_rate must be strictly positive, was: " + fetchRate);
    }
    if (fetchBurst <= 0) {
      throw new ConfigException(
          "cache.entry_fetch_max_burst must be strictly positive, was: " + fetchBurst);
    }
  }

  public static CacheConfig of(ConfigValues values) {
    return new CacheConfig(
        values.has("cache.entry_fetch_rate")
            ? values.number("cache.entry_fetch_rate")
            : Double.POSITIVE_INFINITY,
        values.integer("cache.entry_fetch_max_burst"));
  }
}

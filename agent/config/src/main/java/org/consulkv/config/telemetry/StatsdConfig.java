package org.consulkv.config.telemetry;

import java.util.List;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.net.HostPort;

/// The collectors to which metrics are sent. An empty address disables its collector.
///
/// @param statsd `host:port`, for UDP
/// @param statsite `host:port`, for TCP
/// @param dogstatsd `host:port` for UDP, or [#UNIX] and the path of a socket
public record StatsdConfig(
    String statsd, String statsite, String dogstatsd, List<String> dogstatsdTags) {

  public static final String UNIX = "unix://";
  public static final StatsdConfig NONE = new StatsdConfig("", "", "", List.of());

  public StatsdConfig {
    dogstatsdTags = List.copyOf(dogstatsdTags);
    requireHostAndPort("statsd_address", statsd);
    requireHostAndPort("statsite_address", statsite);
    if (!dogstatsd.startsWith(UNIX + "/")) {
      requireHostAndPort("dogstatsd_addr", dogstatsd);
    }
  }

  static StatsdConfig of(ConfigValues values) {
    return new StatsdConfig(
        values.text("telemetry.statsd_address"),
        values.text("telemetry.statsite_address"),
        values.text("telemetry.dogstatsd_addr"),
        values.texts("telemetry.dogstatsd_tags"));
  }

  /// Whether there is any collector.
  public boolean isEnabled() {
    return !statsd.isEmpty() || !statsite.isEmpty() || !dogstatsd.isEmpty();
  }

  private static void requireHostAndPort(String key, String address) {
    if (address.isEmpty()) {
      return;
    }
    try {
      var _ = HostPort.parse(address);
    } catch (IllegalArgumentException e) {
      throw new ConfigException("telemetry." + key + ": " + e.getMessage());
    }
  }
}

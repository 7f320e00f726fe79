package org.consulkv.telemetry.metrics;

import java.util.List;
import java.util.Optional;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.telemetry.TelemetryConfig;

/// Settings of `telemetry` for tests.
final class TestTelemetry {
  private TestTelemetry() {}

  /// @param hcl the content of the block
  static TelemetryConfig config(String hcl) {
    List<String> fragments =
        List.of("data_dir = \"data\" bind_addr = \"127.0.0.1\"", "telemetry { " + hcl + " }");
    var input = new ConfigInput(false, List.of(), Optional.empty(), fragments, List.of());
    return ConfigLoader.check(input).config().telemetry();
  }
}

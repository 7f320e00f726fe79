package org.consulkv.config.health;

import java.time.Duration;
import org.consulkv.checks.CheckSettings;
import org.consulkv.config.source.ConfigValidation;
import org.consulkv.config.source.ConfigValues;

/// Settings of health checks.
///
/// @param updateInterval how often the catalog receives new output of a check whose status did not
///   change
/// @param outputMaxSize most bytes of output that are stored for a check, unless its definition has
///   a lower limit
/// @param discardOutput whether the output of all checks is discarded
/// @param scripts whether script checks may be registered, in files and over the HTTP API
/// @param localScripts whether script checks may be registered in files
/// @param agentTls whether checks use the agent's certificate and certificate authorities
public record CheckConfig(
    Duration updateInterval,
    int outputMaxSize,
    boolean discardOutput,
    boolean scripts,
    boolean localScripts,
    boolean agentTls) {

  public CheckConfig {
    ConfigValidation.requirePositive("check_output_max_size", outputMaxSize);
  }

  public static CheckConfig of(ConfigValues values) {
    return new CheckConfig(
        values.duration("check_update_interval"),
        values.integer("check_output_max_size"),
        values.flag("discard_check_output"),
        values.flag("enable_script_checks"),
        values.flag("enable_local_script_checks"),
        values.flag(
            values.firstSet("tls.enable_agent_tls_for_checks", "enable_agent_tls_for_checks")));
  }

  /// The part that the runners of checks need.
  public CheckSettings settings() {
    return new CheckSettings(outputMaxSize, discardOutput, scripts, localScripts);
  }
}

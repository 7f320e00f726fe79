package org.consulkv.config.health;

import java.time.Duration;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;

/// The block `agentless`.
///
/// @param enabled whether this agent's registration routes use the replicated state by default
/// @param deregisterCriticalAfter zero for never
public record AgentlessConfig(boolean enabled, Duration deregisterCriticalAfter) {
  private static final String DEREGISTER_AFTER = "agentless.deregister_critical_after";

  public static AgentlessConfig of(ConfigValues values, boolean server) {
    Duration after = values.duration(DEREGISTER_AFTER);
    if (after.isNegative()) {
      throw new ConfigException(
          DEREGISTER_AFTER + " cannot be negative; \"0s\" keeps critical instances");
    }
    if (values.has(DEREGISTER_AFTER) && !server) {
      throw new ConfigException(
          DEREGISTER_AFTER
              + " requires 'server = true': set it on the servers, whose leader removes instances");
    }
    return new AgentlessConfig(values.flag("agentless.enabled"), after);
  }
}

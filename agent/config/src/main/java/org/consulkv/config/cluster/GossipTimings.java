package org.consulkv.config.cluster;

import java.time.Duration;
import org.consulkv.base.time.Durations;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValidation;
import org.consulkv.config.source.ConfigValues;

/// `gossip_lan` or `gossip_wan`: how often members exchange messages, and how soon one that does
/// not answer is declared failed. All members of a pool should have the same values.
public record GossipTimings(
    Duration gossipInterval,
    int gossipNodes,
    Duration probeInterval,
    Duration probeTimeout,
    int suspicionMult,
    int retransmitMult) {

  /// @param key `gossip_lan` or `gossip_wan`
  static GossipTimings of(ConfigValues values, String key) {
    Duration interval = values.duration(key + ".probe_interval");
    Duration timeout = values.duration(key + ".probe_timeout");
    // The default timeout must leave time for indirect pings in a shorter interval.
    if (!values.has(key + ".probe_timeout") && timeout.compareTo(interval) >= 0) {
      timeout = Durations.divide(interval, 2);
    }
    return new GossipTimings(
            values.duration(key + ".gossip_interval"),
            values.integer(key + ".gossip_nodes"),
            interval,
            timeout,
            values.integer(key + ".suspicion_mult"),
            values.integer(key + ".retransmit_mult"))
        .validated(key);
  }

  private GossipTimings validated(String key) {
    ConfigValidation.requirePositive(key + ".gossip_interval", gossipInterval);
    ConfigValidation.requirePositive(key + ".gossip_nodes", gossipNodes);
    ConfigValidation.requirePositive(key + ".probe_interval", probeInterval);
    ConfigValidation.requirePositive(key + ".probe_timeout", probeTimeout);
    ConfigValidation.requirePositive(key + ".suspicion_mult", suspicionMult);
    ConfigValidation.requirePositive(key + ".retransmit_mult", retransmitMult);
    if (probeTimeout.compareTo(probeInterval) > 0) {
      throw new ConfigException(
          key + ".probe_timeout must not be longer than " + key + ".probe_interval");
    }
    return this;
  }
}

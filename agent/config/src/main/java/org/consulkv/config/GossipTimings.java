package org.consulkv.config;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import java.time.Duration;

/// `gossip_lan` or `gossip_wan`: how often members exchange messages, and how soon one that does
/// not answer is declared failed. All members of a pool should have the same values.
public record GossipTimings(
    Duration gossipInterval,
    int gossipNodes,
    Duration probeInterval,
    Duration probeTimeout,
    int suspicionMult,
    int retransmitMult) {
  public static final GossipTimings LAN =
      new GossipTimings(ofMillis(200), 3, ofSeconds(1), ofMillis(500), 4, 4);
  public static final GossipTimings WAN =
      new GossipTimings(ofMillis(500), 4, ofSeconds(5), ofSeconds(3), 6, 4);

  /// @param key `gossip_lan` or `gossip_wan`, for error messages
  GossipTimings validated(String key) {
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

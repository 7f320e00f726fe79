package org.consulkv.gossip.swim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import java.time.Duration;
import org.consulkv.base.time.Durations;

/// Timings and limits of the membership protocol. They should be the same for all members of a
/// pool.
///
/// @param probeInterval time between two probes
/// @param probeTimeout time after which other members are asked to ping the probed member
/// @param indirectChecks how many other members are asked
/// @param suspicionMult times log10(members) times the probe interval is the minimum time that a
///   suspect has to refute
/// @param suspicionMaxMult the maximum time, as a multiple of the minimum
/// @param gossipInterval time between two rounds of gossip
/// @param gossipNodes how many members receive a packet in each round
/// @param gossipToTheDead how long members that are gone still receive gossip, so that they can
///   refute
/// @param retransmitMult times log10(members + 1) is how often a message is transmitted
/// @param pushPullInterval time between two state exchanges; longer in large pools
/// @param deadNameReclaim how long after its death a member's name cannot be used at another
///   address
/// @param packetLimitBytes maximum length of a packet, without the overhead of encryption
/// @param awarenessMax upper bound of the local health score, exclusive
public record SwimConfig(
    Duration probeInterval,
    Duration probeTimeout,
    int indirectChecks,
    int suspicionMult,
    int suspicionMaxMult,
    Duration gossipInterval,
    int gossipNodes,
    Duration gossipToTheDead,
    int retransmitMult,
    Duration pushPullInterval,
    Duration deadNameReclaim,
    int packetLimitBytes,
    int awarenessMax) {
  /// Consul's defaults for the pool of a datacenter.
  public static final SwimConfig LAN =
      new SwimConfig(
          ofSeconds(1),
          ofMillis(500),
          3,
          4,
          6,
          ofMillis(200),
          3,
          ofSeconds(30),
          4,
          ofSeconds(30),
          ofSeconds(30),
          1400,
          8);

  /// Consul's defaults for the pool of all datacenters' servers.
  public static final SwimConfig WAN =
      new SwimConfig(
          ofSeconds(5),
          ofSeconds(3),
          3,
          6,
          6,
          ofMillis(500),
          4,
          ofSeconds(60),
          4,
          ofSeconds(60),
          ofSeconds(30),
          1400,
          8);

  /// For members on the same machine.
  public static final SwimConfig LOCAL =
      new SwimConfig(
          ofSeconds(1),
          ofMillis(200),
          1,
          3,
          6,
          ofMillis(100),
          3,
          ofSeconds(15),
          2,
          ofSeconds(15),
          ofSeconds(30),
          1400,
          8);

  public SwimConfig {
    if (probeTimeout.compareTo(probeInterval) > 0) {
      throw new IllegalArgumentException("probe_timeout must not be longer than probe_interval");
    }
  }

  /// The minimum time that a suspect has to refute, in a pool of this size.
  Duration suspicionMin(int members) {
    double scale = Math.max(1.0, Math.log10(Math.max(1.0, members)));
    return ofMillis((long) (suspicionMult * scale * probeInterval.toMillis()));
  }

  /// How often a message is transmitted in a pool of this size.
  public int transmitLimit(int members) {
    return retransmitMult * (int) Math.ceil(Math.log10(members + 1.0));
  }

  /// The time between two state exchanges. Above 32 members it grows by one interval for each
  /// doubling, because the exchanged state grows, too.
  Duration pushPullInterval(int members) {
    if (members <= 32) {
      return pushPullInterval;
    }
    long factor = (long) Math.ceil(log2(members) - log2(32)) + 1;
    return Durations.multiply(pushPullInterval, factor);
  }

  private static double log2(double value) {
    return Math.log(value) / Math.log(2);
  }
}

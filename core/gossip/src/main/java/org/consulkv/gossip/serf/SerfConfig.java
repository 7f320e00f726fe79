package org.consulkv.gossip.serf;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.consulkv.base.time.Durations;
import org.consulkv.gossip.swim.SwimConfig;

/// Timings and limits of what Serf adds to the membership protocol.
///
/// @param reapInterval time between two searches for members to remove
/// @param reconnectInterval time between two attempts to reach a failed member
/// @param reconnectTimeout time after which a failed member is removed
/// @param ownReconnectTimeout a member's own setting, which overrides `reconnectTimeout`
/// @param tombstoneTimeout time after which a member that left is removed
/// @param intentTimeout how long intents of unknown members are stored, and a member that does not
///   go counts as leaving
/// @param broadcastTimeout how long a leaving member tries to announce that it leaves
/// @param leavePropagateDelay how long it then waits until others have propagated that
/// @param buffer how many of the latest event and query times are remembered to detect duplicates
/// @param eventLimitBytes maximum length of a user event's name and payload
/// @param queryLimitBytes maximum length of a query's name and payload
/// @param responseLimitBytes maximum length of an encoded answer to a query
/// @param queryTimeoutMult times log10(members + 1) times the gossip interval is the default
///   timeout of a query
public record SerfConfig(
    SwimConfig swim,
    Duration reapInterval,
    Duration reconnectInterval,
    Duration reconnectTimeout,
    Function<Member, Optional<Duration>> ownReconnectTimeout,
    Duration tombstoneTimeout,
    Duration intentTimeout,
    Duration broadcastTimeout,
    Duration leavePropagateDelay,
    int buffer,
    int eventLimitBytes,
    int queryLimitBytes,
    int responseLimitBytes,
    int queryTimeoutMult) {
  public static final SerfConfig LAN = of(SwimConfig.LAN);
  public static final SerfConfig WAN = of(SwimConfig.WAN);
  public static final SerfConfig LOCAL = of(SwimConfig.LOCAL);

  /// Consul's defaults.
  public static SerfConfig of(SwimConfig swim) {
    return new SerfConfig(
        swim,
        ofSeconds(15),
        ofSeconds(30),
        ofHours(72),
        _ -> Optional.empty(),
        ofHours(24),
        ofMinutes(5),
        ofSeconds(5),
        ofSeconds(3),
        512,
        512,
        1024,
        1024,
        16);
  }

  /// The time after which this failed member is removed.
  Duration reconnectTimeout(Member failed) {
    return ownReconnectTimeout.apply(failed).orElse(reconnectTimeout);
  }

  /// The default timeout of a query, in a pool of this size.
  Duration queryTimeout(int members) {
    long scale = (long) Math.ceil(Math.log10(members + 1.0));
    return Durations.multiply(swim.gossipInterval(), queryTimeoutMult * scale);
  }
}

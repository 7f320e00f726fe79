package org.consulkv.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Settings of the gossip pools.
///
/// @param advertisedReconnectTimeout after what time other members forget this agent if it fails,
///   instead of their own `reconnect_timeout`
public record GossipConfig(
    Pool lan, Pool wan, Optional<Duration> advertisedReconnectTimeout, Encrypt encrypt) {
  public static final GossipConfig DEFAULT =
      new GossipConfig(
          new Pool(GossipTimings.LAN, Duration.ofDays(3), List.of()),
          new Pool(GossipTimings.WAN, Duration.ofDays(3), List.of()),
          Optional.empty(),
          Encrypt.DEFAULT);

  /// Settings of one pool.
  ///
  /// @param reconnectTimeout how long a failed member is remembered
  /// @param allowedCidrs networks that members may have addresses in; empty for all
  public record Pool(GossipTimings timings, Duration reconnectTimeout, List<String> allowedCidrs) {
    public Pool {
      allowedCidrs = List.copyOf(allowedCidrs);
    }
  }

  /// Encryption of gossip.
  ///
  /// @param key `encrypt`, in base64; empty if not set
  /// @param verifyIncoming whether unencrypted messages are dropped
  /// @param verifyOutgoing whether messages are encrypted
  /// @param keyringFile whether the keyring is stored in the data directory
  public record Encrypt(
      String key, boolean verifyIncoming, boolean verifyOutgoing, boolean keyringFile) {
    public static final Encrypt DEFAULT = new Encrypt("", true, true, true);

    /// Hides the key, because configurations may be logged.
    @Override
    public String toString() {
      return "Encrypt[" + (key.isEmpty() ? "off" : "on") + "]";
    }
  }
}

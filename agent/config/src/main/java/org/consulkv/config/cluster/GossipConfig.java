package org.consulkv.config.cluster;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValidation;
import org.consulkv.config.source.ConfigValues;

/// Settings of the gossip pools.
///
/// @param advertisedReconnectTimeout after what time other members forget this agent if it fails,
///   instead of their own `reconnect_timeout`
public record GossipConfig(
    Pool lan, Pool wan, Optional<Duration> advertisedReconnectTimeout, Encrypt encrypt) {
  private static final Duration SHORTEST_RECONNECT = Duration.ofHours(8);

  public static GossipConfig of(ConfigValues values) {
    values.optionalText("encrypt").ifPresent(GossipConfig::requireKey);
    return new GossipConfig(
        pool(values, "lan", ""),
        pool(values, "wan", "_wan"),
        advertisedReconnectTimeout(values),
        new Encrypt(
            values.text("encrypt"),
            values.flag("encrypt_verify_incoming"),
            values.flag("encrypt_verify_outgoing"),
            !values.flag("disable_keyring_file")));
  }

  private static Pool pool(ConfigValues values, String name, String suffix) {
    String reconnect = "reconnect_timeout" + suffix;
    Duration timeout = values.nonZeroDuration(reconnect);
    ConfigValidation.requireAtLeast(reconnect, timeout, SHORTEST_RECONNECT, "8h0m0s");
    String cidrs = "serf_" + name + "_allowed_cidrs";
    List<String> networks = values.texts(cidrs);
    networks.forEach(network -> ConfigValidation.requireNetwork(cidrs, network));
    return new Pool(GossipTimings.of(values, "gossip_" + name), timeout, networks);
  }

  /// Refused for servers: a failed server counts for the majority of the Raft group until it is
  /// removed.
  private static Optional<Duration> advertisedReconnectTimeout(ConfigValues values) {
    String key = "advertise_reconnect_timeout";
    Duration timeout = values.duration(key);
    ConfigValidation.requireNotNegative(key, timeout);
    if (timeout.isZero()) {
      return Optional.empty();
    }
    if (values.flag("server")) {
      throw new ConfigException(key + " can only be used on a client");
    }
    return Optional.of(timeout);
  }

  private static ConfigException invalidKey(String reason) {
    return new ConfigException("encrypt has invalid key: " + reason)
        .withHint("\"consul keygen\" prints a valid gossip key.");
  }

  private static void requireKey(String key) {
    try {
      int length = Base64.getDecoder().decode(key).length;
      if (length != 16 && length != 24 && length != 32) {
        throw invalidKey("key size must be 16, 24 or 32 bytes, not " + length);
      }
    } catch (IllegalArgumentException e) {
      throw invalidKey(String.valueOf(e.getMessage()));
    }
  }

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

    /// Hides the key, because configurations may be logged.
    @Override
    public String toString() {
      return "Encrypt[" + (key.isEmpty() ? "off" : "on") + "]";
    }
  }
}

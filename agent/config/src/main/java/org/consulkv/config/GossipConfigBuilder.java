package org.consulkv.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.config.AgentConfig.RoleConfig;

/// Builds [GossipConfig] and [JoinConfig].
final class GossipConfigBuilder {
  private static final Duration SHORTEST_RECONNECT = Duration.ofHours(8);
  private static final String PROVIDER = "provider=";
  private static final String ADVICE = "Set addresses, or a name that resolves to them";

  private final ConfigValues values;
  private final AddressConfigBuilder addresses;
  private final boolean starting;

  /// @param starting whether to evaluate templates; `consul validate` must not depend on the
  ///   machine it runs on
  GossipConfigBuilder(ConfigValues values, AddressConfigBuilder addresses, boolean starting) {
    this.values = values;
    this.addresses = addresses;
    this.starting = starting;
  }

  GossipConfig gossip(RoleConfig role) {
    values.text("encrypt").ifPresent(GossipConfigBuilder::requireKey);
    GossipConfig.Encrypt defaults = GossipConfig.Encrypt.DEFAULT;
    return new GossipConfig(
        pool("lan", "", GossipConfig.DEFAULT.lan()),
        pool("wan", "_wan", GossipConfig.DEFAULT.wan()),
        advertisedReconnectTimeout(role),
        new GossipConfig.Encrypt(
            values.text("encrypt", ""),
            values.flag("encrypt_verify_incoming", defaults.verifyIncoming()),
            values.flag("encrypt_verify_outgoing", defaults.verifyOutgoing()),
            !values.flag("disable_keyring_file", false)));
  }

  private GossipConfig.Pool pool(String name, String suffix, GossipConfig.Pool defaults) {
    String reconnect = "reconnect_timeout" + suffix;
    Duration timeout = values.nonZeroDuration(reconnect, defaults.reconnectTimeout());
    ConfigValidation.requireAtLeast(reconnect, timeout, SHORTEST_RECONNECT, "8h0m0s");
    String cidrs = "serf_" + name + "_allowed_cidrs";
    List<String> networks = values.texts(cidrs, List.of());
    networks.forEach(network -> ConfigValidation.requireNetwork(cidrs, network));
    return new GossipConfig.Pool(timings("gossip_" + name, defaults.timings()), timeout, networks);
  }

  /// Refused for servers: a failed server counts for the majority of the Raft group until it is
  /// removed.
  private Optional<Duration> advertisedReconnectTimeout(RoleConfig role) {
    String key = "advertise_reconnect_timeout";
    Duration timeout = values.duration(key, Duration.ZERO);
    ConfigValidation.requireNotNegative(key, timeout);
    if (timeout.isZero()) {
      return Optional.empty();
    }
    if (role.server()) {
      throw new ConfigException(key + " can only be used on a client");
    }
    return Optional.of(timeout);
  }

  private GossipTimings timings(String key, GossipTimings defaults) {
    Duration interval = values.duration(key + ".probe_interval", defaults.probeInterval());
    // The default timeout must fit into a shorter interval.
    Duration timeout =
        defaults.probeTimeout().compareTo(interval) > 0
            ? interval.dividedBy(2)
            : defaults.probeTimeout();
    return new GossipTimings(
            values.duration(key + ".gossip_interval", defaults.gossipInterval()),
            values.integer(key + ".gossip_nodes", defaults.gossipNodes()),
            interval,
            values.duration(key + ".probe_timeout", timeout),
            values.integer(key + ".suspicion_mult", defaults.suspicionMult()),
            values.integer(key + ".retransmit_mult", defaults.retransmitMult()))
        .validated(key);
  }

  JoinConfig join() {
    return new JoinConfig(
        retry("retry_join", "retry_interval", "retry_max"),
        retry("retry_join_wan", "retry_interval_wan", "retry_max_wan"),
        values.flag("rejoin_after_leave", false));
  }

  private JoinConfig.Retry retry(String join, String interval, String max) {
    JoinConfig.Retry defaults = JoinConfig.Retry.NONE;
    List<String> entries = values.texts(join, List.of());
    List<String> addresses = entries.stream().filter(entry -> !isProvider(entry)).toList();
    if (addresses.isEmpty() && !entries.isEmpty()) {
      throw new ConfigException(
          unsupported(join, entries.getFirst()) + ", and no other address is set. " + ADVICE);
    }
    List<String> all = new ArrayList<>();
    for (String address : addresses) {
      if (!starting) {
        all.add(address);
      } else {
        all.addAll(AddressConfigBuilder.words(this.addresses.evaluate(join, address)));
      }
    }
    Duration pause = values.duration(interval, defaults.interval());
    ConfigValidation.requirePositive(interval, pause);
    int most = values.integer(max, defaults.max());
    if (most < 0) {
      throw new ConfigException(
          max + " cannot be " + most + ". Must be greater than or equal to zero");
    }
    return new JoinConfig.Retry(all, pause, most);
  }

  /// Returns a warning for each entry of `retry_join` and `retry_join_wan` that is ignored.
  static List<String> joinWarnings(ConfigValues values) {
    return Stream.of("retry_join", "retry_join_wan")
        .flatMap(join ->
            values.texts(join, List.of()).stream()
                .filter(GossipConfigBuilder::isProvider)
                .map(entry -> unsupported(join, entry) + " and ignored. " + ADVICE))
        .toList();
  }

  /// Whether an entry discovers addresses with a cloud provider's API, such as `provider=aws
  /// tag_key=…`.
  private static boolean isProvider(String entry) {
    return entry.contains(PROVIDER);
  }

  /// Names only the provider, because the rest of the entry may contain credentials.
  private static String unsupported(String join, String entry) {
    String name = entry.substring(entry.indexOf(PROVIDER)).split("\\s", 2)[0];
    return join + ": " + name + " is not supported";
  }

  private static void requireKey(String key) {
    try {
      int length = Base64.getDecoder().decode(key).length;
      if (length != 16 && length != 24 && length != 32) {
        throw new ConfigException(
            "encrypt has invalid key: key size must be 16, 24 or 32 bytes, not " + length);
      }
    } catch (IllegalArgumentException e) {
      throw new ConfigException("encrypt has invalid key: " + e.getMessage());
    }
  }
}

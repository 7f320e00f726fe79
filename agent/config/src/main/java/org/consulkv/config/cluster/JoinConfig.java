package org.consulkv.config.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValidation;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.config.source.Host;

/// The agents to join at start-up.
///
/// @param rejoinAfterLeave whether to join the members of the last run again, even after a graceful
///   leave
public record JoinConfig(Retry lan, Retry wan, boolean rejoinAfterLeave) {
  private static final String ADVICE =
      "Use provider=aws, provider=k8s, or exec=COMMAND with a command that prints the addresses";

  /// `retry_join`, with its interval and limit.
  ///
  /// @param addresses `host`, `host:port`, or addresses from templates
  /// @param discoveries the entries that find further addresses
  /// @param max number of attempts after which the agent stops with an error; 0 for no limit
  public record Retry(
      List<String> addresses, List<AutoJoinEntry> discoveries, Duration interval, int max) {

    public Retry {
      addresses = List.copyOf(addresses);
      discoveries = List.copyOf(discoveries);
    }

    /// Whether there is no agent to join.
    public boolean isEmpty() {
      return addresses.isEmpty() && discoveries.isEmpty();
    }
  }

  public static JoinConfig of(ConfigValues values, Host host) {
    return new JoinConfig(
        retry(values, host, "retry_join", "retry_interval", "retry_max"),
        retry(values, host, "retry_join_wan", "retry_interval_wan", "retry_max_wan"),
        values.flag("rejoin_after_leave"));
  }

  private static Retry retry(
      ConfigValues values, Host host, String join, String interval, String max) {
    List<String> addresses = new ArrayList<>();
    List<AutoJoinEntry> discoveries = new ArrayList<>();
    for (String entry : values.texts(join)) {
      Optional<AutoJoinEntry> discovery = discovery(join, entry);
      if (discovery.isPresent()) {
        discoveries.add(discovery.get());
      } else {
        addresses.addAll(host.starting() ? host.evaluateList(join, entry) : List.of(entry));
      }
    }
    List<AutoJoinEntry> supported =
        discoveries.stream().filter(AutoJoinEntry::isSupported).toList();
    if (addresses.isEmpty() && supported.isEmpty() && !discoveries.isEmpty()) {
      throw new ConfigException(
          join
              + ": "
              + discoveries.getFirst()
              + " is not supported, and no other address is set. "
              + ADVICE);
    }
    Duration pause = values.duration(interval);
    ConfigValidation.requirePositive(interval, pause);
    int most = values.integer(max);
    ConfigValidation.requireNotNegative(max, most);
    return new Retry(addresses, supported, pause, most);
  }

  private static Optional<AutoJoinEntry> discovery(String join, String entry) {
    try {
      Optional<AutoJoinEntry> discovery = AutoJoinEntry.parse(entry);
      discovery.ifPresent(AutoJoinEntry::validate);
      return discovery;
    } catch (IllegalArgumentException e) {
      throw new ConfigException(join + ": " + e.getMessage());
    }
  }

  /// Returns a warning for each part of `retry_join` and `retry_join_wan` that is ignored.
  public static List<String> warnings(ConfigValues values) {
    List<String> warnings = new ArrayList<>();
    for (String join : List.of("retry_join", "retry_join_wan")) {
      for (String entry : values.texts(join)) {
        discovery(join, entry)
            .ifPresent(discovery -> {
              String start = join + ": " + discovery;
              if (!discovery.isSupported()) {
                warnings.add(start + " is not supported and ignored. " + ADVICE);
              }
              discovery
                  .unknownKeys()
                  .forEach(key -> warnings.add(start + " ignores the unknown key " + key));
            });
      }
    }
    return warnings;
  }
}

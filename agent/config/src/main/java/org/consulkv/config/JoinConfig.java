package org.consulkv.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The agents to join at start-up.
///
/// @param rejoinAfterLeave whether to join the members of the last run again, even after a graceful
///   leave
public record JoinConfig(Retry lan, Retry wan, boolean rejoinAfterLeave) {
  private static final String PROVIDER = "provider=";
  private static final String ADVICE = "Set addresses, or a name that resolves to them";

  /// `retry_join`, with its interval and limit.
  ///
  /// @param addresses `host`, `host:port`, or addresses from templates; empty to join no agent
  /// @param max number of attempts after which the agent stops with an error; 0 for no limit
  public record Retry(List<String> addresses, Duration interval, int max) {

    public Retry {
      addresses = List.copyOf(addresses);
    }
  }

  static JoinConfig of(ConfigValues values, Host host) {
    return new JoinConfig(
        retry(values, host, "retry_join", "retry_interval", "retry_max"),
        retry(values, host, "retry_join_wan", "retry_interval_wan", "retry_max_wan"),
        values.flag("rejoin_after_leave"));
  }

  private static Retry retry(
      ConfigValues values, Host host, String join, String interval, String max) {
    List<String> entries = values.texts(join);
    List<String> addresses = entries.stream().filter(entry -> !isProvider(entry)).toList();
    if (addresses.isEmpty() && !entries.isEmpty()) {
      throw new ConfigException(
          unsupported(join, entries.getFirst()) + ", and no other address is set. " + ADVICE);
    }
    List<String> all = new ArrayList<>();
    for (String address : addresses) {
      all.addAll(host.starting() ? host.evaluateList(join, address) : List.of(address));
    }
    Duration pause = values.duration(interval);
    ConfigValidation.requirePositive(interval, pause);
    int most = values.integer(max);
    ConfigValidation.requireNotNegative(max, most);
    return new Retry(all, pause, most);
  }

  /// Returns a warning for each entry of `retry_join` and `retry_join_wan` that is ignored.
  static List<String> warnings(ConfigValues values) {
    return Stream.of("retry_join", "retry_join_wan")
        .flatMap(join ->
            values.texts(join).stream()
                .filter(JoinConfig::isProvider)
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
}

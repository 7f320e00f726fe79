package org.consulkv.config;

import java.time.Duration;
import java.util.List;

/// The agents to join at start-up.
///
/// @param rejoinAfterLeave whether to join the members of the last run again, even after a graceful
///   leave
public record JoinConfig(Retry lan, Retry wan, boolean rejoinAfterLeave) {
  public static final JoinConfig DEFAULT = new JoinConfig(Retry.NONE, Retry.NONE, false);

  /// `retry_join`, with its interval and limit.
  ///
  /// @param addresses `host`, `host:port`, or addresses from templates; empty to join no agent
  /// @param max number of attempts after which the agent stops with an error; 0 for no limit
  public record Retry(List<String> addresses, Duration interval, int max) {
    public static final Retry NONE = new Retry(List.of(), Duration.ofSeconds(30), 0);

    public Retry {
      addresses = List.copyOf(addresses);
    }
  }
}

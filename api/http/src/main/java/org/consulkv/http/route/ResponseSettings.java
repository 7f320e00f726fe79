package org.consulkv.http.route;

import java.time.Duration;
import org.consulkv.config.AgentConfig;

/// Settings of the agent that the client is connected to. They apply to its responses even if
/// another agent answers, and are forwarded with requests.
///
/// @param pretty whether JSON is always indented
/// @param translatesFor the agent's datacenter if `translate_wan_addrs` is set, so that nodes of
///   other datacenters are returned with their WAN addresses; otherwise empty
/// @param discoveryMaxStale largest staleness of reads about services; zero if they may not be
///   stale
public record ResponseSettings(boolean pretty, String translatesFor, Duration discoveryMaxStale) {
  public static ResponseSettings of(AgentConfig agent) {
    return new ResponseSettings(
        agent.role().dev(), agent.dns().translatesFor(), agent.queries().discoveryMaxStale());
  }

  /// The same without indentation.
  public ResponseSettings compact() {
    return pretty ? new ResponseSettings(false, translatesFor, discoveryMaxStale) : this;
  }

  /// Whether `translate_wan_addrs` is set.
  public boolean translates() {
    return !translatesFor.isEmpty();
  }
}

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
/// @param agentless `agentless.enabled`, which decides the node of a new session
public record ResponseSettings(
    boolean pretty, String translatesFor, Duration discoveryMaxStale, boolean agentless) {
  public static ResponseSettings of(AgentConfig agent) {
    return new ResponseSettings(
        agent.role().dev(),
        agent.dns().translatesFor(),
        agent.queries().discoveryMaxStale(),
        agent.agentless().enabled());
  }

  /// The same without indentation.
  public ResponseSettings compact() {
    return pretty ? new ResponseSettings(false, translatesFor, discoveryMaxStale, agentless) : this;
  }

  /// Whether `translate_wan_addrs` is set.
  public boolean translates() {
    return !translatesFor.isEmpty();
  }
}

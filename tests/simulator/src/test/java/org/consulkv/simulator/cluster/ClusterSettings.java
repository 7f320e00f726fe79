package org.consulkv.simulator.cluster;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.simulator.log.LogSettings;
import org.consulkv.simulator.machine.SimulationRandom;

/// The shape of a simulated cluster.
///
/// @param acl whether access control is on, and denies by default
/// @param eventLoops the number for HTTP in each agent
/// @param config further configuration of all agents, in HCL
public record ClusterSettings(
    int servers, int clients, boolean acl, int eventLoops, LogSettings log, List<String> config) {
  /// Chooses a cluster, most often one of three servers.
  public static ClusterSettings choose(SimulationRandom random) {
    var log =
        new LogSettings(
            random.pick(List.of(1, 5)),
            random.between(Duration.ofNanos(200_000), Duration.ofMillis(20)),
            random.pick(List.of(20, 200, 2000)),
            random.pick(List.of(2, 50)));
    return new ClusterSettings(
        random.pick(List.of(1, 2, 3, 3, 3, 3, 3, 4, 5, 5)),
        random.between(1, 3),
        random.chance(0.3),
        random.between(1, 2),
        log,
        List.of());
  }

  public ClusterSettings withServers(int count) {
    return new ClusterSettings(count, clients, acl, eventLoops, log, config);
  }

  public ClusterSettings withAcl(boolean enabled) {
    return new ClusterSettings(servers, clients, enabled, eventLoops, log, config);
  }

  /// Adds configuration for all agents.
  public ClusterSettings withConfig(String hcl) {
    return new ClusterSettings(
        servers,
        clients,
        acl,
        eventLoops,
        log,
        Stream.concat(config.stream(), Stream.of(hcl)).toList());
  }
}

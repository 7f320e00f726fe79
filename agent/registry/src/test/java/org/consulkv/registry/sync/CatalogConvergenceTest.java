package org.consulkv.registry.sync;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.consulkv.gossip.serf.SerfInput;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;

/// After any history of agents, the catalog must equal the members within seconds once the members
/// agree.
class CatalogConvergenceTest {
  private static final Duration POOL_LIMIT = ofMinutes(6);
  private static final Duration CATALOG_LIMIT = ofSeconds(15);

  /// An agent can register and die before gossip reports it to the leader. The leader looks for
  /// such entries once a minute, and then gives their agents a minute to appear.
  private static final Duration ABSENCE_LIMIT = ofMinutes(2);

  private final List<String> history = new ArrayList<>();
  private int processCount;

  @SeededTest(runs = 300)
  @IntegrationTier
  void theCatalogConvergesToTheMembers(Gen gen) {
    SimulatedCluster cluster = new SimulatedCluster(gen);
    cluster.time.advance(ofSeconds(5));
    for (int i = 0; i < 2 + gen.size() / 5; i++) {
      step(cluster, gen);
      cluster.time.advance(gen.onceIn(4) ? ofSeconds(gen.below(60)) : ofMillis(gen.below(4000)));
    }
    restartServers(cluster);
    converge(cluster);
  }

  /// The order of events that operators reported.
  @Test
  void aReplacedHostThatStopsSoonLeavesNoEntry() {
    SimulatedCluster cluster = new SimulatedCluster(new Gen(1, 1));
    cluster.time.advance(ofSeconds(5));
    SimulatedProcess first = client(cluster, "app-1", newId(), "10.0.1.2");
    cluster.time.advance(ofSeconds(30));
    first.running = false;
    String id = newId();
    SimulatedProcess second = client(cluster, "app-1", id, "10.0.1.3");
    cluster.time.advance(ofSeconds(15));
    second.leave();
    cluster.time.advance(ofSeconds(10));
    SimulatedProcess third = client(cluster, "app-1", id, "10.0.1.3");
    cluster.time.advance(ofSeconds(3));
    third.leave();
    converge(cluster);
    assertThat(nodes(cluster.anyStore().snapshot())).hasSize(SimulatedCluster.SERVERS);
  }

  @Test
  void anAgentThatRestartsWithAnotherNameKeepsIt() {
    SimulatedCluster cluster = new SimulatedCluster(new Gen(1, 1));
    cluster.time.advance(ofSeconds(5));
    String id = newId();
    SimulatedProcess before = client(cluster, "old", id, "10.0.1.2");
    cluster.time.advance(ofSeconds(30));
    before.running = false;
    client(cluster, "new", id, "10.0.1.2");
    cluster.time.advance(ofSeconds(5));
    for (int second = 0; second < 300; second++) {
      cluster.time.advance(ofSeconds(1));
      assertThat(nodes(cluster.anyStore().snapshot())).containsKey("new").doesNotContainKey("old");
    }
    converge(cluster);
  }

  private void step(SimulatedCluster cluster, Gen gen) {
    List<SimulatedProcess> clients =
        cluster.processes.stream().filter(it -> it.server == null).toList();
    List<SimulatedProcess> running = clients.stream().filter(it -> it.running).toList();
    List<SimulatedProcess> ended = clients.stream().filter(it -> !it.running).toList();
    if (clients.isEmpty() || (running.size() < 6 && gen.onceIn(5))) {
      String name = "app-" + processCount;
      client(cluster, name, newId(), newIp());
      return;
    }
    switch (gen.below(10)) {
      case 0, 1 -> kill(cluster, running, gen);
      case 2, 3 -> leave(cluster, running, gen);
      case 4, 5, 6 -> restart(cluster, ended, gen);
      case 7 -> forceLeave(cluster, ended, gen);
      case 8 -> changeLeader(cluster, gen);
      default -> changeCatalog(cluster, running, gen);
    }
  }

  private void kill(SimulatedCluster cluster, List<SimulatedProcess> running, Gen gen) {
    if (!running.isEmpty()) {
      SimulatedProcess victim = gen.oneOf(running);
      note(cluster, "kill " + victim);
      victim.running = false;
    }
  }

  private void leave(SimulatedCluster cluster, List<SimulatedProcess> running, Gen gen) {
    if (!running.isEmpty()) {
      SimulatedProcess leaver = gen.oneOf(running);
      note(cluster, "leave " + leaver);
      leaver.leave();
    }
  }

  /// Restarts with the same data, the same name or both, at the same address or another.
  private void restart(SimulatedCluster cluster, List<SimulatedProcess> ended, Gen gen) {
    if (ended.isEmpty()) {
      return;
    }
    SimulatedProcess before = gen.oneOf(ended);
    boolean sameData = !gen.onceIn(3);
    String name = sameData && gen.onceIn(3) ? "app-" + processCount++ : before.name;
    String id = sameData ? before.id : newId();
    String ip = gen.onceIn(3) ? newIp() : before.ip;
    boolean taken =
        cluster.running().stream()
            .anyMatch(it -> it.name.equals(name) || it.id.equals(id) || it.ip.equals(ip));
    if (!taken) {
      client(cluster, name, id, ip);
    }
  }

  private void forceLeave(SimulatedCluster cluster, List<SimulatedProcess> ended, Gen gen) {
    if (!ended.isEmpty()) {
      String name = gen.oneOf(ended).name;
      boolean prune = gen.onceIn(2);
      note(cluster, "force-leave " + name + (prune ? " -prune" : ""));
      gen.oneOf(cluster.running()).step(new SerfInput.ForceLeave(name, prune));
    }
  }

  private void changeLeader(SimulatedCluster cluster, Gen gen) {
    List<SimulatedProcess> servers =
        cluster.running().stream().filter(it -> it.server != null).toList();
    SimulatedProcess next = gen.oneOf(servers);
    note(cluster, "lead " + next);
    if (gen.onceIn(3) && servers.size() == SimulatedCluster.SERVERS) {
      SimulatedProcess victim = servers.stream().filter(it -> it != next).findFirst().orElseThrow();
      note(cluster, "kill " + victim);
      victim.running = false;
    } else {
      restartServers(cluster);
    }
    cluster.time.advance(ofMillis(gen.below(8000)));
    cluster.lead(next);
  }

  private void restartServers(SimulatedCluster cluster) {
    for (int number = 0; number < SimulatedCluster.SERVERS; number++) {
      String name = "srv" + number;
      if (cluster.running().stream().noneMatch(it -> it.name.equals(name))) {
        note(cluster, "start " + name);
        cluster.startServer(number);
      }
    }
  }

  /// Removes the entry of a running agent.
  private void changeCatalog(SimulatedCluster cluster, List<SimulatedProcess> running, Gen gen) {
    if (!running.isEmpty()) {
      SimulatedProcess victim = gen.oneOf(running);
      note(cluster, "deregister " + victim);
      cluster
          .leader()
          .ifPresent(it -> {
            var _ = it.writes().propose(new CatalogCommand.Deregister(victim.name, "", ""));
          });
    }
  }

  private SimulatedProcess client(SimulatedCluster cluster, String name, String id, String ip) {
    SimulatedProcess process = cluster.start(name, id, ip, null);
    note(cluster, "start " + process);
    process.register("web");
    process.register("life-" + cluster.processes.size());
    return process;
  }

  private void note(SimulatedCluster cluster, String event) {
    history.add(Duration.ofNanos(cluster.time.nanos()).toMillis() / 1000.0 + " " + event);
  }

  private String newId() {
    return "%08d-1111-4000-8000-000000000000".formatted(++processCount);
  }

  private String newIp() {
    return "10.0.2." + ++processCount;
  }

  private void converge(SimulatedCluster cluster) {
    long startNanos = cluster.time.nanos();
    while (!cluster.poolAgrees()) {
      cluster.time.advance(ofSeconds(1));
      assertThat(Duration.ofNanos(cluster.time.nanos() - startNanos))
          .as("until the pool agrees after %s: %s", history, members(cluster))
          .isLessThan(POOL_LIMIT);
    }
    cluster.time.advance(CATALOG_LIMIT);
    if (nodes(cluster.anyStore().snapshot()).entrySet().stream()
        .anyMatch(node ->
            !cluster.leaderHasHeardOf(node.getKey()) && !node.getValue().contains(" critical "))) {
      cluster.time.advance(ABSENCE_LIMIT);
    }
    assertThat(nodes(cluster.anyStore().snapshot()))
        .as("after %s, with %s", history, members(cluster))
        .isEqualTo(expected(cluster));
  }

  /// The expected catalog: running agents with their services, and failed members that were not
  /// removed yet.
  private static Map<String, String> expected(SimulatedCluster cluster) {
    Map<String, String> expected = new TreeMap<>();
    for (SimulatedProcess process : cluster.running()) {
      List<String> services =
          new ArrayList<>(process.state.services().stream().map(it -> it.id()).toList());
      if (process.server != null) {
        services.add("consul");
      }
      expected.put(
          process.name,
          process.id + " " + process.ip + " passing " + services.stream().sorted().toList());
    }
    nodes(cluster.anyStore().snapshot())
        .forEach((name, entry) -> {
          if (cluster.leaderCountsAsFailed(name) && entry.contains(" critical ")) {
            expected.put(name, entry);
          }
        });
    return expected;
  }

  private static Map<String, String> nodes(Snapshot snapshot) {
    Map<String, String> nodes = new TreeMap<>();
    for (Node node : CatalogQueries.nodes(snapshot, WatchSet.NONE).value()) {
      String health =
          CatalogQueries.nodeChecks(snapshot, WatchSet.NONE, node.name()).value().stream()
              .filter(check -> check.id().equals(Check.SERF_HEALTH))
              .map(Check::status)
              .findFirst()
              .orElse("unknown");
      List<String> services =
          CatalogQueries.node(snapshot, WatchSet.NONE, node.name())
              .value()
              .orElseThrow()
              .services()
              .stream()
              .map(service -> service.id())
              .sorted()
              .toList();
      nodes.put(node.name(), node.id() + " " + node.address() + " " + health + " " + services);
    }
    return nodes;
  }

  private static String members(SimulatedCluster cluster) {
    return cluster.running().stream()
        .map(it ->
            "\n"
                + it
                + ": "
                + it.serf.members().stream()
                    .map(m -> m.name() + "@" + m.address().host() + " " + m.status())
                    .collect(Collectors.joining(", ")))
        .collect(Collectors.joining());
  }
}

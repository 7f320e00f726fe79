package org.consulkv.simulator;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.discovery.Guests;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.IntegrationTier;

/// Given orders of events, which the seeds of `NodeChurn` would rarely or never choose.
@IntegrationTier
class CatalogConvergenceTest {
  private static final int AGENTS_IN_OUTAGE = 12;

  /// The order of events that operators reported.
  @SeededTest(runs = 2)
  void aReplacedHostThatStopsSoonLeavesNoEntry(Gen gen) {
    Script.run(
        gen,
        1,
        operator -> {
          var guests = new Guests(operator);
          Node first = guests.start("guest", newId(operator), guests.newHost());
          operator.sleep(ofSeconds(30));
          first.host().cutPower();
          Node second = guests.start("guest", newId(operator), guests.newHost());
          operator.sleep(ofSeconds(15));
          second.process().orElseThrow().leave();
          operator.sleep(ofSeconds(10));
          Node third = guests.start("guest", second.id(), second.host());
          operator.sleep(ofSeconds(3));
          third.process().orElseThrow().leave();

          guests.requireConvergence();
          assertThat(guests.catalog()).isEmpty();
        });
  }

  @SeededTest(runs = 2)
  void anAgentThatRestartsWithAnotherNameKeepsIt(Gen gen) {
    Script.run(
        gen,
        1,
        operator -> {
          var guests = new Guests(operator);
          Node before = guests.start("guest-old", newId(operator), guests.newHost());
          operator.sleep(ofSeconds(30));
          before.host().cutPower();
          guests.start("guest-new", before.id(), before.host());
          operator.sleep(ofSeconds(5));

          for (int second = 0; second < 300; second++) {
            operator.sleep(ofSeconds(1));
            assertThat(guests.catalog()).containsOnlyKeys("guest-new");
          }
          guests.requireConvergence();
        });
  }

  @SeededTest(runs = 2)
  void changesDuringAnOutageArriveAndNothingElseIsRemoved(Gen gen) {
    Script.run(
        gen,
        AGENTS_IN_OUTAGE,
        operator -> {
          SimulatedCluster cluster = operator.cluster();
          register(operator, "kept");
          register(operator, "old");
          operator.sleep(ofMinutes(2));
          assertThat(instances(cluster, "kept")).isEqualTo(AGENTS_IN_OUTAGE);

          List<Node> stopped = cluster.servers().subList(0, operator.random().between(2, 3));
          stopped.forEach(server -> server.host().cutPower());
          register(operator, "new");
          sendToClients(operator, Request.put("/v1/agent/service/deregister/old", ""));
          operator.sleep(ofMinutes(5));
          stopped.forEach(Node::start);
          operator.await(
              "a leader",
              ofMinutes(1),
              () -> cluster.leader().isPresent() ? Optional.empty() : Optional.of("none"));

          for (int tick = 0; tick < 600; tick++) {
            operator.sleep(Duration.ofMillis(100));
            assertThat(instances(cluster, "kept")).isEqualTo(AGENTS_IN_OUTAGE);
          }
          assertThat(instances(cluster, "new")).isEqualTo(AGENTS_IN_OUTAGE);
          assertThat(instances(cluster, "old")).isZero();
        });
  }

  private static void register(Caller operator, String service) {
    sendToClients(
        operator, Request.put("/v1/agent/service/register", "{\"Name\":\"" + service + "\"}"));
  }

  private static void sendToClients(Caller operator, Request request) {
    for (Node client : operator.cluster().clients()) {
      assertThat(operator.send(client, request, ofSeconds(15)).status()).isEqualTo(200);
    }
  }

  private static int instances(SimulatedCluster cluster, String service) {
    Snapshot state = cluster.leader().flatMap(Node::server).orElseThrow().store().snapshot();
    return CatalogQueries.serviceNodes(state, WatchSet.NONE, service).value().size();
  }

  private static String newId(Caller operator) {
    return operator.random().uuid().toString();
  }
}

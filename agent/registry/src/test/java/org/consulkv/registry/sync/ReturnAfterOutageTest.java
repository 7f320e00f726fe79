package org.consulkv.registry.sync;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.IntegrationTier;

/// The catalog after an outage of five minutes, in which every agent has changed its services.
class ReturnAfterOutageTest {
  private static final int AGENTS = 12;

  @SeededTest(runs = 4)
  @IntegrationTier
  void localChangesArriveSpreadOverTheGracePeriodAndNothingElseIsRemoved(Gen gen) {
    var cluster = new SimulatedCluster(gen);
    cluster.time.advance(ofSeconds(5));
    List<SimulatedProcess> agents = new ArrayList<>();
    for (int i = 0; i < AGENTS; i++) {
      agents.add(cluster.start("app-" + i, new UUID(1, i).toString(), "10.0.1." + i, null));
      agents.getLast().register("kept");
      agents.getLast().register("old");
    }
    cluster.time.advance(ofMinutes(2));
    assertThat(instances(cluster, "kept")).isEqualTo(AGENTS);

    boolean allStop = gen.onceIn(2);
    int stopped = allStop ? SimulatedCluster.SERVERS : SimulatedCluster.SERVERS - 1;
    cluster.processes.subList(0, stopped).forEach(server -> server.running = false);
    for (SimulatedProcess agent : agents) {
      agent.register("new");
      agent.registrations.deregisterService("old");
    }
    cluster.time.advance(ofMinutes(5));
    for (int i = 0; i < stopped; i++) {
      cluster.startServer(i);
    }
    cluster.lead(cluster.processes.getLast());

    Set<Integer> steps = new HashSet<>();
    for (int tick = 0; tick < 600; tick++) {
      cluster.time.advance(Duration.ofMillis(100));
      assertThat(instances(cluster, "kept")).isEqualTo(AGENTS);
      steps.add(instances(cluster, "new"));
    }
    assertThat(instances(cluster, "new")).isEqualTo(AGENTS);
    assertThat(instances(cluster, "old")).isZero();
    assertThat(steps).hasSizeGreaterThan(3);
  }

  private static int instances(SimulatedCluster cluster, String service) {
    return CatalogQueries.serviceNodes(cluster.anyStore().snapshot(), WatchSet.NONE, service)
        .value()
        .size();
  }
}

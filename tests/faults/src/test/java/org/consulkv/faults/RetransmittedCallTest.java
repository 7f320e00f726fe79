package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.network.Link;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.RandomDelays;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.LongFaultsOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The kernel retransmits the data of a closed connection with growing pauses: after about 13 s,
/// and then after 27 s. A partition that ends in between delivers an old call after newer ones.
@FaultTier
@LongFaultsOnly
class RetransmittedCallTest {
  private static final String INSTANCES = "/v1/catalog/service/web";

  @Test
  void aDeregisteredServiceDoesNotReturnAfterAPartition(@TempDir Path folder) {
    try (Cluster cluster = Cluster.start(folder, 3, settings -> settings)) {
      Node leader = cluster.leader();
      Node follower = cluster.others(leader).getFirst();
      Client agent = follower.client();
      put(agent, "register", "{\"Name\": \"web\", \"Port\": 1}");
      Await.until(
          TimeLimits.HANG,
          () -> leader.client().get(INSTANCES).reply().body().contains("web"),
          () -> "the service is registered");

      cluster.network().link(cluster.machine(follower), cluster.machine(leader), Link.CUT);
      // Each is answered after 2 s.
      put(agent, "register", "{\"Name\": \"web\", \"Port\": 2}");
      put(agent, "deregister/web", "");
      new RandomDelays(1).pause(Duration.ofSeconds(12), Duration.ofSeconds(13));
      cluster.network().heal();
      Await.until(
          TimeLimits.HANG,
          () -> !leader.client().get(INSTANCES).reply().body().contains("web"),
          () -> "the service is deregistered");

      String next = INSTANCES + "?wait=20s&index=" + leader.client().get(INSTANCES).reply().index();
      assertThat(leader.client().get(next, Duration.ofSeconds(40)).reply().body())
          .doesNotContain("web");
    }
  }

  private static void put(Client agent, String path, String body) {
    assertThat(agent.put("/v1/agent/service/" + path, body).reply().status()).isEqualTo(200);
  }
}

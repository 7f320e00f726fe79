package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@ProcessTier
class ReadReplicaTest {
  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestCluster cluster;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestAgent replica;

  @BeforeEach
  void start() throws IOException {
    cluster = new TestCluster(folder);
    for (String name : List.of("s1", "s2", "s3")) {
      cluster.start(name, TestCluster.SERVER);
    }
    Await.until(cluster::allRead);
    replica = cluster.start("r1", TestCluster.REPLICA);
    Await.until(() -> isListed(replica, "r1 .* follower .* false"));
  }

  @AfterEach
  void close() throws IOException {
    cluster.close();
  }

  @Test
  void answersReadsAndForwardsWrites() {
    assertThat(replica.put("/v1/kv/a", "1")).isEqualTo("200 true");
    assertThat(replica.get("/v1/kv/a?raw")).isEqualTo("200 1");
    assertThat(replica.get("/v1/kv/a?raw&consistent")).isEqualTo("200 1");
    Await.until(() -> replica.get("/v1/kv/a?raw&stale").equals("200 1"));
    assertThat(replica.agent.server()).isPresent();
    assertThat(TestCluster.voters(replica)).isEqualTo(3);
  }

  @Test
  void doesNotCountForTheQuorum() throws IOException {
    List<TestAgent> servers = cluster.agents().subList(0, 3);
    cluster.stop(servers.get(0));
    Await.until(() -> replica.put("/v1/kv/a", "1").equals("200 true"));
    Await.until(() -> replica.get("/v1/kv/a?raw&stale").equals("200 1"));
    cluster.stop(servers.get(1));
    Await.until(() -> servers.get(2).put("/v1/kv/a", "2").startsWith("500"));
    Await.until(() -> replica.get("/v1/kv/a?raw").startsWith("500"));
    assertThat(replica.get("/v1/kv/a?raw&stale")).isEqualTo("200 1");
  }

  @Test
  void aVoterCanBecomeAReplica() throws IOException {
    TestAgent voter = cluster.follower();
    String name = voter.agent.config().node().name();
    cluster.stop(voter);
    TestAgent back = cluster.start(name, TestCluster.REPLICA);
    Await.until(() -> isListed(replica, name + " .* follower .* false"));
    Await.until(() -> TestCluster.voters(replica) == 2);
    assertThat(back.put("/v1/kv/a", "1")).isEqualTo("200 true");
    Await.until(() -> back.get("/v1/kv/a?raw&stale").equals("200 1"));
  }

  @Test
  void aReplicaCanBecomeAVoter() throws IOException {
    cluster.stop(replica);
    TestAgent back = cluster.start("r1", TestCluster.SERVER);
    Await.until(() -> TestCluster.voters(back) == 4);
    assertThat(TestCluster.replicas(back)).isZero();
    assertThat(back.put("/v1/kv/a", "1")).isEqualTo("200 true");
    Await.until(() -> back.get("/v1/kv/a?raw&stale").equals("200 1"));
  }

  private static boolean isListed(TestAgent asked, String line) {
    return asked
        .consul("operator", "raft", "list-peers")
        .lines()
        .anyMatch(shown -> shown.matches(line + "\\b.*"));
  }
}

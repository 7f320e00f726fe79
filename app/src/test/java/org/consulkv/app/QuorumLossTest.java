package org.consulkv.app;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@ProcessTier
class QuorumLossTest {
  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // by the method below
  private TestCluster cluster;

  @AfterEach
  void close() throws IOException {
    cluster.close();
  }

  @Test
  void recoversWithOneServerAndGrowsAgain() throws IOException {
    TestAgent survivor = loseMajority();
    Await.until(() -> survivor.put("/v1/kv/lost", "x").startsWith("500"));
    assertThat(survivor.get("/v1/kv/a?raw&stale")).isEqualTo("200 saved");
    assertThat(recover(survivor, "-write")).startsWith("1 ").contains("stop it first");
    cluster.stop(survivor);

    assertThat(recover(survivor))
        .contains("The last entry of its log has index ", "Nothing was changed");
    assertThat(recover(survivor, "-write")).contains("Start the server now");
    TestAgent leader = cluster.start("s3", TestCluster.SERVER);
    Await.until(() -> leader.put("/v1/kv/b", "after").equals("200 true"));
    assertThat(leader.get("/v1/kv/a?raw")).isEqualTo("200 saved");
    assertThat(leader.get("/v1/session/list")).contains("held");
    // The lost servers may have had later writes, and have given out their indexes.
    assertThat(leader.get("/v1/kv/b")).containsPattern("\"CreateIndex\": ?1\\d{6}\\D");
    assertThat(TestCluster.voters(leader)).isOne();
    assertThat(cluster.data("s3").resolve("raft/peers.json")).doesNotExist();

    TestAgent fourth = cluster.start("s4", TestCluster.SERVER);
    cluster.start("s5", TestCluster.SERVER);
    Await.until(() -> TestCluster.voters(leader) == 3);
    Await.until(cluster::allRead);
    assertThat(fourth.get("/v1/kv/b?raw")).isEqualTo("200 after");
    cluster.stop(leader);
    Await.until(() -> fourth.put("/v1/kv/c", "without").equals("200 true"));
    assertThat(cluster.agents())
        .allSatisfy(agent -> assertThat(agent.get("/v1/kv/a?raw")).isEqualTo("200 saved"));
  }

  /// The lost servers elect a leader and accept writes while the recovered one is down, because
  /// they cannot know of the recovery. When it returns they stop, and they can join again without
  /// their outdated data.
  @Test
  void lostServersStopWhenTheyReturn() throws IOException {
    TestAgent survivor = loseMajority();
    cluster.stop(survivor);
    assertThat(recover(survivor, "-write")).contains("Start the server now");
    TestAgent recovered = cluster.start("s3", TestCluster.SERVER);
    Await.until(() -> recovered.put("/v1/kv/b", "after").equals("200 true"));
    cluster.stop(recovered);

    TestAgent first = cluster.start("s1", TestCluster.SERVER);
    TestAgent second = cluster.start("s2", TestCluster.SERVER);
    Await.until(() -> first.put("/v1/kv/b", "outdated").equals("200 true"));
    TestAgent again = cluster.start("s3", TestCluster.SERVER);
    assertThat(first.agent.ended().orTimeout(30, SECONDS).join()).isOne();
    assertThat(second.agent.ended().orTimeout(30, SECONDS).join()).isOne();
    cluster.stop(first);
    cluster.stop(second);
    Await.until(() -> again.put("/v1/kv/c", "later").equals("200 true"));
    assertThat(again.get("/v1/kv/b?raw")).isEqualTo("200 after");

    Files.move(cluster.data("s1").resolve("raft"), folder.resolve("outdated"));
    Files.delete(cluster.data("s1").resolve("server_metadata.json"));
    TestAgent fresh = cluster.start("s1", TestCluster.SERVER);
    Await.until(() -> TestCluster.voters(again) == 2);
    Await.until(() -> fresh.get("/v1/kv/b?raw").equals("200 after"));
  }

  /// Starts three servers and stops two of them for good.
  private TestAgent loseMajority() throws IOException {
    cluster = new TestCluster(folder);
    TestAgent first = cluster.start("s1", TestCluster.SERVER);
    TestAgent second = cluster.start("s2", TestCluster.SERVER);
    TestAgent third = cluster.start("s3", TestCluster.SERVER);
    Await.until(cluster::allRead);
    assertThat(first.put("/v1/kv/a", "saved")).isEqualTo("200 true");
    first.awaitRegistered();
    assertThat(first.put("/v1/session/create", "{\"Name\": \"held\", \"Checks\": []}"))
        .startsWith("200");
    // Only a majority has the session for certain; the remaining server must have it as well.
    Await.until(() -> third.get("/v1/session/list?stale").contains("held"));
    for (TestAgent lost : List.of(first, second)) {
      cluster.stop(lost);
    }
    return third;
  }

  private String recover(TestAgent survivor, String... more) {
    String[] words = {"operator", "raft", "recover", "-data-dir=" + cluster.data("s3")};
    String[] line = java.util.Arrays.copyOf(words, words.length + more.length);
    System.arraycopy(more, 0, line, words.length, more.length);
    return survivor.consul(line);
  }
}

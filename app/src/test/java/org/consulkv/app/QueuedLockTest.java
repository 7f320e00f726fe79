package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The queue of a lock over HTTP, through a client agent.
@ProcessTier
class QueuedLockTest {
  private static final String FAIR = "X-Consul-Fair-Locks";
  private static final String FENCE = "X-Consul-Fence";
  private static final String SESSION = "{\"TTL\":\"10m\",\"StopTime\":\"0s\"}";

  @TempDir Path folder;

  @Test
  void aForwardedAcquisitionWaitsUntilItsTurnOrUntilItsClientLeaves() throws IOException {
    try (var cluster = new TestCluster(folder)) {
      cluster.start("s1", "server = true bootstrap_expect = 1");
      TestAgent agent = cluster.start("c1", "");
      agent.awaitRegistered();
      String holder = session(agent);
      String successor = session(agent);
      Answer first = put(agent, acquisition(holder), "first");
      assertThat(first.header(FAIR)).isEqualTo("true");

      try (RawClient waiting = connect(agent)) {
        try (RawClient leaving = connect(agent)) {
          leaving.put(acquisition(session(agent)), "gone");
          awaitWaiters(agent, 1);
          waiting.put(acquisition(successor), "second");
          awaitWaiters(agent, 2);
        }
        awaitWaiters(agent, 1);
        assertThat(agent.get("/v1/kv/job?raw")).isEqualTo("200 first");

        assertThat(put(agent, "/v1/session/destroy/" + holder + "?stopped", "").header(FAIR))
            .isEqualTo("true");

        Answer second = waiting.answer();
        assertThat(second.text().strip()).isEqualTo("true");
        assertThat(Long.parseLong(second.header(FENCE)))
            .isGreaterThan(Long.parseLong(first.header(FENCE)));
      }
      assertThat(agent.get("/v1/kv/job?raw")).isEqualTo("200 second");
      assertThat(agent.consul("kv", "locks"))
          .containsPattern("job +held +0 +" + successor + " +c1");
    }
  }

  @Test
  void appliesConsulsRulesUntilTheUpgradeIsFinalized() throws IOException {
    try (var cluster = new TestCluster(folder)) {
      TestAgent server = cluster.start("s1", "server = true bootstrap_expect = 1");
      TestAgent agent = cluster.start("c1", "");
      agent.awaitRegistered();
      server.lowerStateVersion();

      Answer created = put(agent, "/v1/session/create", SESSION);
      Answer acquired = put(agent, acquisition(id(created)), "");
      Answer refused = put(agent, acquisition(session(agent)), "");
      Answer stopped = put(agent, "/v1/session/destroy/" + id(created) + "?stopped&replace", "");

      assertThat(acquired.text().strip()).isEqualTo("true");
      assertThat(refused.text().strip()).isEqualTo("false");
      for (Answer answer : List.of(created, acquired, refused, stopped)) {
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.headers().keySet())
            .noneMatch(FAIR::equalsIgnoreCase)
            .noneMatch("X-Consul-Next-Session"::equalsIgnoreCase);
      }

      assertThat(agent.consul("operator", "upgrade", "finalize")).startsWith("Finalized");
      assertThat(put(agent, "/v1/session/create", SESSION).header(FAIR)).isEqualTo("true");
    }
  }

  private static String acquisition(String session) {
    return "/v1/kv/job?queue&wait=5m&acquire=" + session;
  }

  private static void awaitWaiters(TestAgent agent, int count) {
    Await.until(
        () -> agent.get("/v1/kv-locks/job").matches("(?s).*\"Waiters\": ?" + count + "\\b.*"));
  }

  private static String session(TestAgent agent) throws IOException {
    return id(put(agent, "/v1/session/create", SESSION));
  }

  private static String id(Answer created) {
    return created.text().split("\"", -1)[3];
  }

  private static Answer put(TestAgent agent, String target, String body) throws IOException {
    try (RawClient client = connect(agent)) {
      return client.put(target, body).answer();
    }
  }

  private static RawClient connect(TestAgent agent) throws IOException {
    return RawClient.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), agent.port));
  }
}

package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.RealConsul;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Consul's lock holders repeat a failed read only after status 500 or a closed connection.
@Timeout(120)
@ProcessTier
class ConsulLockTest {
  private static final String NO_READS =
      "limits { request_limits { mode = \"enforcing\" read_rate = 0 } }";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void keepsTheLockOfConsulsCommandWhileTheClientAgentRestarts(int holders) throws Exception {
    try (TestAgent server = new TestAgent("");
        TestCluster cluster = new TestCluster(folder)) {
      TestAgent client = cluster.start("c1", joining(server) + " leave_on_terminate = false");
      client.awaitRegistered();
      Process lock =
          new ProcessBuilder(
                  RealConsul.executable(),
                  "lock",
                  "-http-addr=127.0.0.1:" + client.port,
                  "-monitor-retry=100",
                  "-n=" + holders,
                  "job",
                  "touch held; until [ -e done ]; do sleep 0.1; done")
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve("lock.log").toFile())
              .start();
      try {
        Await.until(() -> Files.exists(folder.resolve("held")));
        cluster.terminate(client);
        cluster.start("c1", joining(server) + " ports { http = " + client.port + " }");
        Await.until(() -> client.get("/v1/kv/job?keys").startsWith("200"));
      } finally {
        Files.createFile(folder.resolve("done"));
        lock.waitFor();
      }
      assertThat(Files.readString(folder.resolve("lock.log"))).isEmpty();
      assertThat(lock.exitValue()).isZero();
    }
  }

  @Test
  void refusesTheReadOfALockHolderWithStatus500() throws IOException {
    try (TestAgent server = new TestAgent("");
        TestCluster cluster = new TestCluster(folder)) {
      TestAgent client = cluster.start("c1", joining(server));
      Await.until(() -> client.put("/v1/kv/a", "1").equals("200 true"));
      server.reload(NO_READS);
      for (TestAgent agent : List.of(server, client)) {
        assertThat(head(agent, "/v1/kv/a?consistent=")).isEqualTo("500 too-many-requests 1");
        assertThat(head(agent, "/v1/kv/a?recurse&consistent")).isEqualTo("500 too-many-requests 1");
        assertThat(head(agent, "/v1/kv/consistent")).isEqualTo("429 too-many-requests 1");
        assertThat(head(agent, "/v1/catalog/nodes?consistent")).startsWith("429");
      }
    }
  }

  private static String joining(TestAgent server) {
    return "retry_join = [\"127.0.0.1:" + server.lanPort + "\"]";
  }

  /// The status, the kind of the error, and `Retry-After`.
  private static String head(TestAgent agent, String target) {
    try (Response response = agent.client().get(target).send()) {
      String kind = response.header("X-Consul-Error-Kind");
      return (response.status() + " " + kind + " " + response.header("Retry-After")).strip();
    }
  }
}

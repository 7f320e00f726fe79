package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The configured limits have their effect in a running agent.
@Timeout(120)
@ProcessTier
class LimitsTest {
  private static final String METRICS = "/v1/agent/metrics?format=prometheus";

  @TempDir Path folder;

  private static String noRequests(String mode) {
    return "telemetry { prometheus_retention_time = \"1h\" } limits { request_limits { mode = \"%s\" read_rate = 0 write_rate = 0 } }"
        .formatted(mode);
  }

  @Test
  void requestLimitsFollowReloadsAndApplyToClientAgents() throws IOException {
    try (TestAgent server = new TestAgent(noRequests("permissive"));
        TestCluster cluster = new TestCluster(folder)) {
      TestAgent client = cluster.start("c1", "retry_join = [\"127.0.0.1:" + server.lanPort + "\"]");
      Await.until(() -> client.put("/v1/kv/a", "1").equals("200 true"));
      assertThat(server.get(METRICS))
          .contains(
              "consul_rpc_rate_limit_exceeded",
              "limit_type=\"global/write\"",
              "mode=\"permissive\"");
      assertThat(client.put("/v1/agent/service/register", "{\"Name\":\"web\"}")).startsWith("200");
      Await.until(() -> server.get(METRICS).contains("op=\"catalog.change\""));

      server.reload(noRequests("enforcing"));
      for (TestAgent agent : List.of(server, client)) {
        assertThat(agent.get("/v1/kv/a")).startsWith("429 rate limit exceeded");
        assertThat(agent.put("/v1/kv/a", "2")).startsWith("503 rate limit exceeded");
        assertThat(agent.get("/v1/status/leader")).startsWith("200");
        assertThat(agent.get("/v1/agent/self")).startsWith("200");
      }

      server.reload(noRequests("disabled"));
      assertThat(client.get("/v1/kv/a?raw")).isEqualTo("200 1");
    }
  }

  @Test
  void closesConnectionsWithAnIncompleteHandshakeOrHead() throws Exception {
    new TestCertificateAuthority(folder).certify("server", "server.dc1.consul");
    String settings =
        """
        ports { https = HTTPS } tls { https { cert_file = "%s/server.pem" key_file = "%s/server-key.pem" } }
        limits { https_handshake_timeout = "100ms" } http_config { read_header_timeout = "100ms" }
        """
            .formatted(folder, folder);
    try (TestAgent agent = new TestAgent(settings)) {
      assertThat(readUntilClosed(agent.securePort, "")).doesNotContain("HTTP");
      assertThat(readUntilClosed(agent.port, "GET / HTTP/1.1\r\nHo")).isEmpty();
      assertThat(
              readUntilClosed(
                  agent.port, "GET /v1/kv/a?index=999&wait=300ms HTTP/1.1\r\nHost: a\r\n\r\nGE"))
          .as("the earlier request is answered first")
          .startsWith("HTTP/1.1 404");
    }
  }

  private static String readUntilClosed(int port, String sent) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(sent.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}

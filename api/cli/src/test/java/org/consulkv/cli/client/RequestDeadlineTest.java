package org.consulkv.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.consulkv.cli.CliRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The listeners never accept, like an agent whose process is stopped.
class RequestDeadlineTest {
  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void endsARequestThatIsNotAnswered(String scheme) throws IOException {
    try (var listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      var shell = new CliRunner();
      assertThat(
              shell.run(
                  "migrate",
                  "follow",
                  "-timeout=300ms",
                  "-from=" + scheme + "://127.0.0.1:" + listener.getLocalPort()))
          .isEqualTo(1);
      assertThat(shell.err()).contains("/v1/status/leader", "timed out after 300ms");
    }
  }

  @Test
  void endsAnUploadThatIsNotRead() throws IOException {
    try (var listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      Client client =
          new Client(ClientConfig.of("127.0.0.1:" + listener.getLocalPort()))
              .withTimeout(Duration.ofMillis(300))
              .withToken("token");
      assertThatThrownBy(() -> client.put("/v1/snapshot").body(new byte[16 << 20]).send())
          .hasMessageContaining("timed out after 300ms");
    }
  }
}

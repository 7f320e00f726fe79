package org.consulkv.cli.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;

/// The listeners never accept, like an agent whose process is stopped.
class RequestDeadlineTest {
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

  @Test
  @ProcessTier
  void endsAnUploadWithoutATimeoutOnceItStalls() throws IOException {
    try (var listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      var client = new Client(ClientConfig.of("127.0.0.1:" + listener.getLocalPort()));
      assertThatThrownBy(() -> client.put("/v1/snapshot").body(new byte[16 << 20]).send())
          .hasMessageContaining("timed out after 30s");
    }
  }
}

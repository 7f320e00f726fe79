package org.consulkv.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import org.consulkv.cli.FakeAgent;
import org.consulkv.protocol.http.SystemClock;
import org.consulkv.protocol.socket.TlsLayer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionReuseTest {
  private final FakeAgent agent = new FakeAgent();
  private final ManualClock clock = new ManualClock();
  private final Client client = new Client(ClientConfig.of(agent.address()), clock);

  private static final class ManualClock extends SystemClock {
    long nowNanos;

    @Override
    public long nanos() {
      return nowNanos;
    }
  }

  @BeforeEach
  void start() {
    agent.on("GET /v1/kv/a", 200, "[]").on("PUT /v1/kv/a", 200, "true");
    client.startReuse();
  }

  @AfterEach
  void stop() {
    client.stopReuse();
    agent.close();
  }

  private void read() {
    assertThat(client.get("/v1/kv/a").send().text()).isEqualTo("[]");
  }

  @Test
  void readsAndRepeatableWritesShareAConnection() {
    agent.keepConnections();
    read();
    client.get("/v1/kv/missing").send().close();
    client.withTimeout(Duration.ofMinutes(1)).put("/v1/kv/a").repeatable().send().close();
    read();
    assertThat(agent.connections()).isEqualTo(1);
  }

  @Test
  void anotherWriteGetsANewConnection() {
    agent.keepConnections();
    read();
    client.put("/v1/kv/a").send().close();
    assertThat(agent.connections()).isEqualTo(2);
  }

  @Test
  void connectsAgainIfTheAgentHasClosedTheConnection() {
    read();
    read();
    assertThat(agent.requests()).hasSize(2);
  }

  @Test
  void useDoesNotExtendTheLifetimeOfAConnection() {
    agent.keepConnections();
    read();
    clock.nowNanos += ConnectionReuse.LIFETIME_NANOS - 1;
    read();
    assertThat(agent.connections()).isEqualTo(1);
    clock.nowNanos++;
    read();
    assertThat(agent.connections()).isEqualTo(2);
  }

  /// Otherwise each process that sends heartbeats would occupy a further connection of its agent.
  @Test
  void aLongCommandKeepsNoConnectionBetweenItsRequests() {
    agent.keepConnections();
    clock.nowNanos += ConnectionReuse.LIFETIME_NANOS;
    client.put("/v1/kv/a").send().close();
    read();
    assertThat(agent.connections()).isEqualTo(2);
    assertThat(agent.lastHead()).contains("Connection: close");
  }

  @Test
  void aSeriesOfWritesSharesAConnectionInALongCommand() {
    agent.keepConnections();
    clock.nowNanos += ConnectionReuse.LIFETIME_NANOS;
    client.put("/v1/kv/a").inSeries().send().close();
    client.put("/v1/kv/a").inSeries().send().close();
    assertThat(agent.connections()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 500 Error\r\nContent-Length: 0\r\n\r\n",
        "HTTP/1.1 421 Misdirected\r\nContent-Length: 0\r\n\r\n",
        "HTTP/1.1 200 OK\r\nConnection: Close\r\nContent-Length: 0\r\n\r\n",
        "HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\npart",
        "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n[]excess",
      })
  void leavesTheConnectionAfterThisResponse(String response) {
    agent.keepConnections().onBytes("GET /v1/kv/b", response);
    client.get("/v1/kv/b").send().close();
    read();
    assertThat(agent.connections()).isEqualTo(2);
  }

  @Test
  void aRequestOnAReusedConnectionHasItsOwnTimeoutAndIsNotRepeatedAfterIt() {
    agent.keepConnections().hangOn("GET /v1/kv/b");
    read();
    assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(50)).get("/v1/kv/b").send())
        .hasMessageContaining("timed out after 50ms");
    assertThat(agent.connections()).isEqualTo(1);
  }

  @Test
  void readsTheCertificatesAgainOnlyAfterTheLifetime() throws IOException {
    ClientConfig config = ClientConfig.of(agent.address(), false);
    TlsLayer first = client.reuse.tls(config);
    assertThat(client.reuse.tls(config)).isSameAs(first);
    clock.nowNanos += ConnectionReuse.LIFETIME_NANOS;
    assertThat(client.reuse.tls(config)).isNotSameAs(first);
  }
}

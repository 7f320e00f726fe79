package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.http.listener.RawClient;
import org.consulkv.ports.SystemTimers;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.Router.Leadership;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;

/// The presence of a key ends while its client agent reaches no server.
@IntegrationTier
class KeyPresenceOutageTest {
  private final TestNetwork network = new TestNetwork();

  @Test
  void reportsTheLossAfterTheOutage() throws IOException {
    try (var timers = new SystemTimers();
        var leader = new RunningApi(network, "leader", "dc1");
        HttpServer agent = clientAgent(timers)) {
      assertThat(leader.send("", "PUT", "/v1/kv/a?check-ttl=1h", "v").status()).isEqualTo(200);
      try (RawClient client = RawClient.to(agent.addresses().getFirst())) {
        assertThat(client.put("/v1/kv-heartbeat/a?presence", "").line()).contains("200");
        network.disconnect("leader");
        network.calls().clear();
      }
      Await.until(() -> network.calls().contains("key-checks.heartbeat"));

      network.reconnect("leader");

      Await.until(() -> leader.send("", "GET", "/v1/kv/a?passing", "").status() == 404);
    }
  }

  /// It does not hold calls, so each fails with its first attempt.
  private HttpServer clientAgent(SystemTimers timers) throws IOException {
    Router router = network.router("dc1", Leadership.NONE, timers, Duration.ZERO);
    return HttpServer.start(
        new FakeAgent(RunningApi.config("client", "dc1"), Optional.empty(), router, timers),
        List.of(new ListenAddress.Tcp("127.0.0.1", 0)),
        List.of());
  }
}

package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.http.listener.RawClient;
import org.consulkv.ports.SystemTimers;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.router.Router;
import org.junit.jupiter.api.Test;

class AgentlessOutageTest {
  /// A server that is starting has no methods yet.
  @Test
  void aRegistrationFailsAndIsNotLocalWhileTheServersAreStarting() throws IOException {
    var network = new TestNetwork();
    network.add("server", "dc1", new RpcMethods(), Map.of());
    try (var timers = new SystemTimers()) {
      var agent =
          new FakeAgent(
              RunningApi.config("client", "dc1", "agentless { enabled = true }"),
              Optional.empty(),
              network.router("dc1", Router.Leadership.NONE, timers, Duration.ofMillis(1)),
              timers);
      try (HttpServer http =
              HttpServer.start(agent, List.of(new ListenAddress.Tcp("127.0.0.1", 0)), List.of());
          RawClient client = RawClient.to(http.addresses().getFirst())) {
        int status =
            client.put("/v1/agent/service/register", "{\"Name\":\"web\"}").answer().status();

        assertThat(agent.local().service("web")).isEmpty();
        assertThat(status / 100).isEqualTo(5);
      }
    }
  }
}

package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The life of a client agent of Consul 1.11 to 1.21 without a proxy, by an [ImitatedAgent].
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class NewerAgentsTest {
  private TestAgent server;

  @BeforeAll
  void start() throws IOException {
    server =
        new TestAgent(
            """
            consul_clients { enabled = true }
            acl { enabled = true, default_policy = "deny", tokens { initial_management = "root", default = "root" } }
            """);
    server.awaitRegistered();
  }

  @AfterAll
  void stop() throws IOException {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 16, 21})
  void findsTheServers(int minor) {
    var agent = new ImitatedAgent(server, minor, "root");
    AgentTypes.names().forEach(name -> agent.types.write(name, ConsulCaller.json("null")));

    assertThat(agent.error("Status.Ping", "{}")).isEmpty();
    assertThat(agent.call("Status.Peers", "{}")).containsExactly(agent.call("Status.Leader", "{}"));
  }
}

package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.node.acl.AgentTokens;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Every kind of DNS name with every kind of token, on a server and on a client agent.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class DnsPermissionsTest {
  private final SecuredServer secured = new SecuredServer(true, "");
  private final TestAgent client =
      new TestAgent(
          """
          node_name = "client" server = false retry_join = ["127.0.0.1:%s"] retry_interval = "1s"
          acl { enabled = true } dns_config { use_cache = true }
          """
              .formatted(secured.agent.lanPort));

  DnsPermissionsTest() throws IOException {
    Await.until(() -> client.get("/v1/kv/key?token=root").startsWith("200"));
  }

  @AfterAll
  void close() throws IOException {
    client.close();
    secured.close();
  }

  private static String ask(TestAgent agent, String secret, String name, String type) {
    agent.agent.tokens().set(AgentTokens.Kind.DNS, secret);
    return agent.dns(name, type).toString();
  }

  @ParameterizedTest
  @CsvSource({
    "n.node.consul, A, 10.0.0.9, x.node.consul, false",
    "n.node.dc1.consul, TXT, protected, x.node.dc1.consul, false",
    "9.0.0.10.in-addr.arpa, PTR, n.node, 8.0.0.10.in-addr.arpa, false",
    "web.service.consul, A, 10.0.0.9, x.service.consul, true",
    "web.service.dc1.consul, SRV, n.node, x.service.dc1.consul, true",
    "v1.web.service.consul, A, 10.0.0.9, v1.x.service.consul, true",
    "_web._tcp.service.consul, SRV, n.node, _x._tcp.service.consul, true",
    "web.connect.consul, A, 10.0.0.9, x.connect.consul, true",
    "q.query.consul, A, 10.0.0.9, x.query.consul, true"
  })
  void aNameThatMayNotBeReadLooksLikeAMissingOne(
      String name, String type, String expected, String missing, boolean isService) {
    String sufficient = SecuredServer.READ_NODE + (isService ? SecuredServer.READ_SERVICE : "");
    Map<String, String> denied = new HashMap<>(secured.unprivileged());
    denied.put("only the service", secured.token(SecuredServer.READ_SERVICE).secret());
    if (isService) {
      denied.put("only the node", secured.token(SecuredServer.READ_NODE).secret());
    }
    for (TestAgent agent : List.of(secured.agent, client)) {
      for (String secret :
          List.of(
              secured.token(sufficient).secret(),
              secured.token(SecuredServer.READ_ONLY).secret(),
              SecuredServer.MANAGEMENT)) {
        assertThat(ask(agent, secret, name, type)).contains(expected);
      }
      denied.forEach((caller, secret) ->
          assertThat(ask(agent, secret, name, type))
              .as(caller)
              .doesNotContain(expected)
              .isEqualTo(ask(agent, secret, missing, type)));
    }
  }
}

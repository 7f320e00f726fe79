package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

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

  private final Logger logger = (Logger) LoggerFactory.getLogger("agent.dns");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

  DnsPermissionsTest() throws IOException {
    logged.list = new CopyOnWriteArrayList<>();
    logged.start();
    logger.addAppender(logged);
    Await.until(() -> client.get("/v1/kv/key?token=root").startsWith("200"));
  }

  @AfterAll
  void close() throws IOException {
    logger.detachAppender(logged);
    client.close();
    secured.close();
  }

  private static String ask(TestAgent agent, String secret, String name, String type) {
    agent.agent.tokens().set(AgentTokens.Kind.DNS, secret);
    return agent.dns(name, type).toString();
  }

  /// The response code and the options of the response to a query with EDNS.
  private static String explanation(TestAgent agent, String secret, String name)
      throws IOException {
    agent.agent.tokens().set(AgentTokens.Kind.DNS, secret);
    var resolver =
        new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), agent.dnsPort));
    Message response =
        resolver.send(Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN)));
    return Rcode.string(response.getRcode()) + " " + response.getOPT().getOptions();
  }

  @Test
  void aResponseSaysWhatIsWrongWithTheToken() throws IOException {
    for (TestAgent agent : List.of(secured.agent, client)) {
      assertThat(explanation(agent, "", "web.service.consul."))
          .contains("NXDOMAIN", "PROHIBITED", "may not read all nodes and services")
          .isEqualTo(explanation(agent, "", "web.service.consul."))
          .isEqualTo(explanation(agent, "", "x.service.consul."))
          .isEqualTo(explanation(agent, "", "n.node.consul."))
          .isEqualTo(explanation(agent, "", "q.query.consul."));
      for (String name : List.of("web.service.consul.", "q.query.consul.")) {
        assertThat(explanation(agent, "unknown", name))
            .contains("SERVFAIL", "PROHIBITED", "is unknown or has expired");
      }
      assertThat(explanation(agent, SecuredServer.MANAGEMENT, "x.service.consul."))
          .isEqualTo("NXDOMAIN []");
    }
    // Each of the two agents logs both problems.
    Await.until(() ->
        logged.list.stream().filter(event -> event.getMessage().contains("of ACLs")).count() >= 4);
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

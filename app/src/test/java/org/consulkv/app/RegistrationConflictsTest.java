package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// `consul doctor` about the registrations of real agents.
@Timeout(180)
@ProcessTier
class RegistrationConflictsTest {
  private static final String CONTESTED = "[service-id-contested]";
  private static final String DOCTOR =
      """
      agent_prefix "" { policy = "read" } node_prefix "" { policy = "read" } operator = "read"
      """;

  @TempDir Path folder;

  private final Logger logger = (Logger) LoggerFactory.getLogger("agent");
  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getMessage().startsWith("registration replaced a passing instance")) {
            logged.add(event.getKeyValuePairs().toString());
          }
        }
      };

  @BeforeEach
  void listen() {
    appender.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(appender);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(appender);
    logger.setLevel(null);
  }

  private static void register(TestAgent agent, String query, String id, String address, int port) {
    String body =
        """
        {"Name":"shop","ID":"%s","Address":"%s","Port":%d,"Check":{"TTL":"1h","Status":"passing"}}
        """
            .formatted(id, address, port);
    agent
        .client()
        .put("/v1/agent/service/register?" + query)
        .header("X-Consul-Registrant", "1; takeover")
        .body(body.getBytes(UTF_8))
        .sendOk()
        .close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"agentless=false&token=root", "agentless&token=root"})
  void reportsAnIdThatKeepsChangingHandsOnlyToThoseWhoMayReadIt(String query) throws IOException {
    try (var secured = new SecuredServer(true, "")) {
      TestAgent agent = secured.agent;
      for (int at = 1; at <= 3; at++) {
        register(agent, query, "steady", "10.0.1.1", 80);
        register(agent, query, "crashing", "10.0.2." + at, 80);
        agent.put("/v1/agent/check/fail/service:crashing?" + query, "");
        Await.until(() -> agent.get("/v1/health/state/critical?token=root").contains("crashing"));
        secured.register(8000 + at); // an external node
      }
      register(agent, query, "shop-1", "10.0.0.1", 80);
      register(agent, query, "shop-1", "10.0.0.2", 80);
      assertThat(agent.consul("doctor", "-token=root")).doesNotContain(CONTESTED, "_agentless");
      assertThat(logged)
          .singleElement()
          .asString()
          .contains("shop-1", "10.0.0.1:80", "10.0.0.2:80");

      register(agent, query, "shop-1", "10.0.0.2", 81);
      String reader = secured.token(DOCTOR + "service \"shop\" { policy = \"read\" }").secret();
      assertThat(agent.consul("doctor", "-token=" + reader))
          .contains(CONTESTED, "replaced 2 times, last from 10.0.0.2:80 to 10.0.0.2:81")
          .containsOnlyOnce("shop-1")
          .doesNotContain("NOT EXAMINED");
      assertThat(agent.consul("doctor", "-token=" + secured.token(DOCTOR).secret()))
          .contains("NOT EXAMINED: conflicting registrations", "service_prefix")
          .doesNotContain("shop", "10.0.0.2");
    }
  }

  @Test
  void anyAgentReportsTheConflictsAndSettingsOfOthers() throws IOException {
    try (var cluster = new TestCluster(folder)) {
      TestAgent first = cluster.start("s1", TestCluster.SERVER);
      TestAgent second = cluster.start("s2", TestCluster.SERVER);
      TestAgent third = cluster.start("s3", TestCluster.SERVER + " agentless { enabled = true }");
      TestAgent client = cluster.start("c", TestCluster.CLIENT);
      Await.until(cluster::allRead);
      for (TestAgent server : List.of(first, second)) {
        register(server, "", "own-address", "", 9100);
        register(server, "", "loopback", "127.0.0.1", 9101);
        register(server, "", "balanced", "10.0.0.1", 80);
      }
      register(second, "", "moving", "10.0.0.2", 80);
      register(third, "", "moving", "10.0.0.2", 80);
      for (String address : List.of("10.0.1.1", "10.0.1.2", "10.0.1.3")) {
        register(client, "", "shared", address, 80);
        Await.until(() -> first.get("/v1/health/service/shop?passing").contains(address));
      }
      Await.until(() -> first.get("/v1/catalog/service/shop").split("ServiceID", -1).length == 10);
      Await.until(() -> first.get("/v1/catalog/service/consul").split("ServiceID", -1).length == 4);

      for (TestAgent asked : List.of(cluster.follower(), client)) {
        assertThat(asked.consul("doctor"))
            .contains("[instance-duplicated]", "agentless { enabled = true }")
            .contains(
                "shop at 10.0.0.1:80 is on s1, s2",
                "shop at 10.0.0.2:80 is on s2, and is also registered with no agent")
            .containsOnlyOnce("shared on c was replaced 2 times")
            .contains("enabled on s3, but not on s1, s2")
            .doesNotContain(":9100", ":9101");
      }
    }
  }
}

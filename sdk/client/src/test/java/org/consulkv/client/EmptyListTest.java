package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A balancer loses its last instance.
@WithCluster
@ProcessTier
class EmptyListTest {
  private static final LoadBalancer.Options PATIENT =
      LoadBalancer.Options.DEFAULT.withEmptyGracePeriod(Duration.ofHours(1));

  private static final String INSTANCE =
      """
      {"Node": "n", "Address": "10.0.0.1", "Service": {"Service": "web", "Port": 80},
       "Checks": [{"CheckID": "serfHealth", "Name": "agent", "Status": "%s"},
                  {"CheckID": "own", "Name": "own", "ServiceID": "web", "Status": "%s"}]}
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          register   | passing,critical               | false
          register   | critical,critical              | false
          register   | critical,passing               | true
          deregister | {"Node":"n","ServiceID":"web"} | false
          deregister | {"Node":"n"}                   | true
          """)
  void keepsAnInstanceOnlyIfItHasLostItsAgent(
      String route, String body, boolean isKept, ConsulClient consul) {
    register(consul, "passing", "passing");
    try (LoadBalancer web = consul.services().balancer("web", PATIENT)) {
      String change =
          route.equals("register") ? INSTANCE.formatted((Object[]) body.split(",", -1)) : body;

      consul.request("PUT", "/v1/catalog/" + route, change);

      assertThat(callsFormer(web)).isEqualTo(isKept);
    }
  }

  @ParameterizedTest
  @CsvSource({"maintenance", "service/maintenance/web"})
  void dropsAnInstanceInMaintenanceMode(String route, ConsulClient consul) {
    consul.request("PUT", "/v1/agent/service/register", "{\"Name\": \"web\", \"Port\": 80}");
    try (LoadBalancer web = consul.services().balancer("web", PATIENT)) {
      Await.until(() -> !web.instances().isEmpty());

      consul.request("PUT", "/v1/agent/" + route + "?enable=true", "");

      assertThat(callsFormer(web)).isFalse();
    }
  }

  @Test
  void dropsAnAgentlessInstanceThatFails(ConsulClient consul) {
    consul.request(
        "PUT",
        "/v1/agent/service/register?agentless",
        "{\"Name\": \"web\", \"Port\": 80, \"Check\": {\"TTL\": \"1h\", \"Status\": \"passing\"}}");
    try (LoadBalancer web = consul.services().balancer("web", PATIENT)) {
      consul.request("PUT", "/v1/agent/check/fail/service:web?agentless", "");

      assertThat(callsFormer(web)).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({"passing, critical, false", "critical, passing, true"})
  void keepsAKeyOnlyIfItHasLostItsAgent(
      String agent, String own, boolean isKept, ConsulClient consul) {
    register(consul, "passing", "passing");
    consul.request("PUT", "/v1/kv/pool/a?check=n/own", "10.0.0.1:80");
    try (LoadBalancer pool = consul.kv().passing().balancer("pool/", PATIENT)) {
      register(consul, agent, own);

      assertThat(callsFormer(pool)).isEqualTo(isKept);
    }
  }

  private static void register(ConsulClient consul, String agent, String own) {
    consul.request("PUT", "/v1/catalog/register", INSTANCE.formatted(agent, own));
  }

  private static boolean callsFormer(LoadBalancer balancer) {
    Await.until(() -> balancer.instances().isEmpty());
    return balancer.next().isPresent();
  }
}

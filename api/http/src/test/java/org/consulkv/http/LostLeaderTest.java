package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@IntegrationTier
class LostLeaderTest {
  private static final String WEB = "/v1/health/service/web?cached";

  private final ForwardingCluster agents = new ForwardingCluster();

  @BeforeEach
  void lead() {
    agents.log.lead(true);
  }

  @AfterEach
  void close() {
    agents.close();
  }

  @Test
  void serverReturnsEarlierResultsToCachedReads() throws IOException {
    try (RawClient client = agents.toFollower()) {
      Answer first = client.get(WEB).answer();
      assertThat(first.status()).isEqualTo(200);
      assertThat(first.header("X-Cache")).isEqualTo("MISS");

      agents.log.lead(false);
      Answer kept = client.get(WEB).answer();
      assertThat(kept.status()).isEqualTo(200);
      assertThat(kept.text()).isEqualTo(first.text());
      assertThat(kept.header("X-Cache")).isEqualTo("HIT");
      assertThat(kept.header("Age")).isEqualTo("0");
      assertThat(client.get(WEB + "&index=1000&wait=10ms").answer().status()).isEqualTo(200);
    }
  }

  @Test
  void serverReturnsAnErrorToNewAndUncachedReads() throws IOException {
    try (RawClient client = agents.toFollower();
        RawClient plain = agents.toFollower();
        RawClient other = agents.toFollower()) {
      client.get(WEB).answer();
      agents.log.lead(false);
      plain.get("/v1/health/service/web");
      other.get("/v1/health/service/other?cached");
      assertThat(plain.answer().text()).isEqualTo("No cluster leader");
      assertThat(other.answer().text()).isEqualTo("No cluster leader");
    }
  }
}

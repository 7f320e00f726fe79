package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import org.consulkv.http.listener.RawClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class TroubledChecksTest {
  private final RunningApi api = RunningApi.secured();
  private final CheckedKeys catalog = new CheckedKeys(api);

  @BeforeEach
  void fill() {
    catalog.check("up", "passing", "");
    catalog.check("node", "warning", "");
    catalog.check("down", "critical", "");
    for (int change = 0; change <= 6; change++) {
      catalog.check("flapping", change % 2 == 0 ? "passing" : "critical", "");
    }
  }

  @AfterEach
  void close() {
    api.close();
  }

  private RawClient.Answer get(String token) {
    return api.send(token, "GET", "/v1/internal/ui/checks", "");
  }

  @Test
  void listsFailingAndFlappingChecksAndCountsTheOthers() {
    JsonNode found = StreamClient.JSON.readTree(get(MANAGEMENT).text());
    JsonNode all =
        StreamClient.JSON.readTree(api.send(MANAGEMENT, "GET", "/v1/health/state/any", "").text());

    assertThat(found.findValuesAsString("CheckID"))
        .containsExactlyInAnyOrder("node", "down", "flapping");
    assertThat(found.get("Omitted").asInt()).isPositive().isEqualTo(all.size() - 3);
  }

  @Test
  void neitherListsNorCountsWhatTheTokenMayNotRead() {
    RawClient.Answer answer = get(api.token("node \"n\" { policy = \"read\" }"));
    JsonNode found = StreamClient.JSON.readTree(answer.text());

    assertThat(found.findValuesAsString("CheckID")).containsExactly("node");
    assertThat(found.get("Omitted").asInt()).isZero();
    assertThat(answer.header("X-Consul-Results-Filtered-By-ACLs")).isEqualTo("true");
  }
}

package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class AgentlessPageTest {
  private final RunningApi api = RunningApi.secured();

  @AfterEach
  void close() {
    api.close();
  }

  private void register(String name, String id, String status) {
    String body =
        """
        {"Name":"%s","ID":"%s","Tags":["of-%s"],"Check":{"TTL":"1h","Status":"%s"}}
        """
            .formatted(name, id, name, status);
    assertThat(api.send(MANAGEMENT, "PUT", "/v1/agent/service/register?agentless", body).status())
        .isEqualTo(200);
  }

  private JsonNode page(String token, String query) {
    return StreamClient.JSON.readTree(
        api.send(token, "GET", "/v1/internal/ui/agentless" + query, "").text());
  }

  private static List<String> ids(JsonNode page) {
    return page.get("Rows").valueStream().map(row -> row.at("/Service/ID").asString()).toList();
  }

  @Test
  void pagesAndSearchesWithTheWorstFirst() {
    for (int at = 100; at < 200; at++) {
      register("db", "db-" + at, "passing");
    }
    register("web", "web-1", "warning");
    register("web", "web-2", "critical");

    assertThat(ids(page(MANAGEMENT, ""))).hasSize(100).startsWith("web-2", "web-1", "db-100");
    assertThat(ids(page(MANAGEMENT, "?offset=100"))).containsExactly("db-198", "db-199");
    assertThat(page(MANAGEMENT, "?search=OF-WEB").toString())
        .endsWith("\"Total\":2,\"Instances\":102,\"Failing\":2}");
  }

  @Test
  void neitherListsNorCountsWhatTheTokenMayNotRead() {
    assertThat(page(MANAGEMENT, "").get("Exists").asBoolean()).isFalse();
    register("db", "db-1", "critical");
    register("web", "web-1", "passing");
    String service = "service \"web\" { policy = \"read\" } ";

    assertThat(page(api.token(service), "").toString()).contains("\"Exists\":false,\"Rows\":[]");
    assertThat(
            page(api.token(service + "node \"_agentless\" { policy = \"read\" }"), "").toString())
        .doesNotContain("db-1")
        .endsWith("\"Total\":1,\"Instances\":1,\"Failing\":0}");
  }
}

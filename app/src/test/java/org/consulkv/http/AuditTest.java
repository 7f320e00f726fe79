package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.http.listener.RawClient;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class AuditTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path folder;

  private RunningApi start(String guarantee, boolean reads) {
    return RunningApi.secured(
        """
        audit {
          enabled = true include_reads = %s
          sink "s" { path = "%s/log/audit.json" delivery_guarantee = "%s" }
        }
        """
            .formatted(reads, folder, guarantee));
  }

  /// The payloads of one stage. All events are written when the agent has stopped.
  private List<JsonNode> events(String stage) throws IOException {
    List<JsonNode> events = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder.resolve("log"))) {
      for (Path file : files.sorted().toList()) {
        for (String line : Files.readAllLines(file)) {
          events.add(JSON.readTree(line).path("payload"));
        }
      }
    }
    events.removeIf(event -> !event.path("stage").asString().equals("Operation" + stage));
    return events;
  }

  private List<String> outcomes() throws IOException {
    return events("Complete").stream()
        .map(event ->
            Stream.of(
                    "/request/operation",
                    "/request/endpoint",
                    "/response/status",
                    "/response/outcome")
                .map(field -> event.at(field).asString())
                .collect(Collectors.joining(" ")))
        .toList();
  }

  @Test
  void recordsWhoChangedWhatFromWhere() throws IOException {
    JsonNode token;
    try (RunningApi api = start("best-effort", false)) {
      token = JSON.readTree(api.send(MANAGEMENT, "GET", "/v1/acl/token/self", "").text());
      api.send("", "DELETE", "/v1/kv/%22%C3%A9?recurse&token=" + MANAGEMENT, "");
    }
    assertThat(outcomes()).containsExactly("DELETE /v1/kv/\"é 200 success");
    JsonNode event = events("Complete").getFirst();
    assertThat(event.at("/auth/accessor_id").asString())
        .isEqualTo(token.path("AccessorID").asString());
    assertThat(event.at("/request/remote_addr").asString()).startsWith("127.0.0.1:");
    assertThat(event.at("/request/query_params").toString())
        .isEqualTo("{\"recurse\":\"\",\"token\":\"<hidden>\"}");
    assertThat(Instant.parse(event.path("timestamp").asString())).isAfter(Instant.EPOCH);
    assertThat(events("Start").getFirst().path("id").asString())
        .isEqualTo(event.path("id").asString());
  }

  @Test
  void recordsTheRequestIdOfTheResponse() throws IOException {
    String id;
    try (RunningApi api = start("best-effort", false)) {
      id = api.send(MANAGEMENT, "PUT", "/v1/kv/a", "").header("X-Consul-Request-Id");
    }

    assertThat(events("Complete").getFirst().at("/request/request_id").asString())
        .hasSize(32)
        .isEqualTo(id);
  }

  @Test
  void recordsAllParametersExceptSecrets() throws IOException {
    try (RunningApi api = start("best-effort", true)) {
      api.send(MANAGEMENT, "PUT", "/v1/kv/a?flags=7&ttl=1h&X-Consul-Token=s", "");
      api.send(MANAGEMENT, "GET", "/v1/health/service/web?tag=a&tag=b&passing", "");
    }
    assertThat(events("Complete"))
        .map(event -> event.at("/request/query_params").toString().replace('"', '\''))
        .containsExactly(
            "{'flags':'7','ttl':'1h','X-Consul-Token':'<hidden>'}",
            "{'tag':['a','b'],'passing':''}");
  }

  @Test
  void hidesThePasswordInTheUrlOfACheck() throws IOException {
    try (RunningApi api = start("best-effort", false)) {
      api.send(MANAGEMENT, "PUT", "/v1/kv/a?http=http://me:p@ss@host/a@b", "");
    }
    assertThat(events("Complete").getFirst().at("/request/query_params/http").asString())
        .isEqualTo("http://<hidden>@host/a@b");
  }

  @Test
  void refusesARequestWhoseParametersCannotBeRecorded() throws IOException {
    try (RunningApi api = start("best-effort", false)) {
      api.send(MANAGEMENT, "DELETE", "/v1/kv/a?x=" + "x".repeat(20_000) + "&recurse", "");
    }
    assertThat(outcomes()).containsExactly("DELETE /v1/kv/a 400 error");
  }

  @Test
  void recordsDenialsWhateverTheirStatus() throws IOException {
    try (RunningApi api = start("best-effort", false)) {
      api.send("unknown", "GET", "/v1/kv/a", "");
      api.send("unknown", "PUT", "/v1/event/fire/e", "");
      api.send("", "PUT", "/v1/txn", "[{\"KV\":{\"Verb\":\"delete-tree\",\"Key\":\"a/\"}}]");
    }
    assertThat(outcomes())
        .containsExactly(
            "GET /v1/kv/a 403 denied", "PUT /v1/event/fire/e 500 denied", "PUT /v1/txn 409 denied");
    assertThat(events("Complete").getLast().at("/resources/0").asString())
        .isEqualTo("delete-tree key:a/");
  }

  @Test
  void namesTheResourcesOfRequestBodies() throws IOException {
    try (RunningApi api = start("enforced", false)) {
      api.send(MANAGEMENT, "PUT", "/v1/acl/policy", "{\"Name\":\"p\"}");
      api.send("", "PUT", "/v1/agent/service/register", "{\"Name\":\"web\"}");
      api.send("", "PUT", "/v1/catalog/deregister", "{\"Node\":\"n\"}");
    }
    assertThat(events("Complete"))
        .map(event -> event.at("/resources/0").asString())
        .containsExactly("policy:p", "service:web", "node:n");
  }

  @Test
  void recordsReadsAndBlockingQueriesOnRequest() throws IOException {
    try (RunningApi api = start("enforced", true)) {
      api.send(MANAGEMENT, "GET", "/v1/catalog/nodes?index=999&wait=1ms", "");
      Await.until(() -> api.parked() == 0);
      try (RawClient client = api.client()) {
        client.get("/v1/kv/a?index=999&token=" + MANAGEMENT);
        Await.until(() -> api.parked() == 1);
      }
      Await.until(() -> api.parked() == 0);
    }
    assertThat(outcomes())
        .containsExactly("GET /v1/catalog/nodes 200 success", "GET /v1/kv/a 0 cancelled");
  }

  @Test
  void anEnforcedSinkStopsWritesUntilItIsWritableAgain() throws IOException {
    try (RunningApi api = start("enforced", false)) {
      Files.move(folder.resolve("log"), folder.resolve("gone"));
      assertThat(api.send(MANAGEMENT, "PUT", "/v1/kv/a", "1").text())
          .contains("the audit log cannot be written");
      assertThat(api.send(MANAGEMENT, "GET", "/v1/kv/a", "").status()).isEqualTo(404);
      Files.createDirectory(folder.resolve("log"));
      assertThat(api.send(MANAGEMENT, "PUT", "/v1/kv/a", "2").text()).startsWith("true");
      assertThat(api.send(MANAGEMENT, "GET", "/v1/kv/a?raw", "").text()).isEqualTo("2");
    }
    assertThat(outcomes()).endsWith("PUT /v1/kv/a 200 success");
  }

  @Test
  void aBestEffortSinkStopsNothing() throws IOException {
    try (RunningApi api = start("best-effort", false)) {
      Files.move(folder.resolve("log"), folder.resolve("gone"));
      assertThat(api.send(MANAGEMENT, "PUT", "/v1/kv/a", "1").text()).startsWith("true");
    }
  }

  @Test
  void recordsDeniedKeyringRequests() throws IOException {
    try (RunningApi api = start("best-effort", false)) {
      api.send("", "GET", "/v1/operator/keyring", "");
      api.send("", "PUT", "/v1/operator/keyring", "{}");
    }
    assertThat(outcomes())
        .containsExactly(
            "GET /v1/operator/keyring 500 denied", "PUT /v1/operator/keyring 500 denied");
  }

  @Test
  void hidesATokenAfterTheWrongSeparator() throws IOException {
    String id = "6a1253d2-1785-24fd-91c2-f8e78c745511";
    try (RunningApi api = start("best-effort", false)) {
      api.send("", "PUT", "/v1/kv/a&token=" + MANAGEMENT + "?cas=0?token=" + MANAGEMENT, "");
      api.send("", "GET", "/v1/kv/a?token%3D" + MANAGEMENT, "");
      api.send("", "GET", "/v1/kv/a?" + id, "");
      api.send("", "GET", "/v1/acl/tokens?filter=SecretID%3D%3D%22" + MANAGEMENT + "%22", "");
    }
    assertThat(events("Complete").toString())
        .contains("/v1/kv/a&token=<hidden>", "0?token=<hidden>")
        .doesNotContain(MANAGEMENT, id);
  }

  @Test
  void namesTheAuthMethodOfAFailedLogin() throws IOException {
    try (RunningApi api = start("best-effort", false)) {
      api.send(
          MANAGEMENT,
          "PUT",
          "/v1/acl/auth-method",
          "{\"Name\":\"ci\",\"Type\":\"jwt\",\"Config\":{\"JWKSURL\":\"https://127.0.0.1:1\"}}");
      api.send("", "POST", "/v1/acl/login", "{\"AuthMethod\":\"ci\",\"BearerToken\":\"x\"}");
    }
    assertThat(outcomes()).endsWith("POST /v1/acl/login 403 denied");
    assertThat(events("Complete").getLast().at("/resources/0").asString())
        .isEqualTo("auth-method:ci");
  }
}

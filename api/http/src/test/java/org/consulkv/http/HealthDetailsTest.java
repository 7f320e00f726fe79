package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.TestInstance.Lifecycle.PER_CLASS;

import java.time.Instant;
import java.util.List;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// The changes of checks in `/v1/health`.
@TestInstance(PER_CLASS)
class HealthDetailsTest {
  private final RunningApi api = RunningApi.secured();
  private final String webReader =
      api.token(
          """
          node "n" { policy = "read" }
          service "web" { policy = "read" }
          """);

  @BeforeEach
  void reset() {
    put("catalog/deregister", "{'Node':'n'}");
  }

  @AfterAll
  void close() {
    api.close();
  }

  private void put(String path, String body) {
    var answer = api.send(RunningApi.MANAGEMENT, "PUT", "/v1/" + path, body.replace('\'', '"'));
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
  }

  private void report(String service, String status, String output) {
    put(
        "catalog/register",
        """
        {'Node':'n','Address':'127.0.0.1','Service':{'Service':'%s','Connect':{'Native':true}},
         'Check':{'CheckID':'c','ServiceID':'%s','Status':'%s','Output':'%s'}}
        """
            .formatted(service, service, status, output));
  }

  private JsonNode read(String target) throws JsonDecodeException {
    var answer = api.send(webReader, "GET", "/v1/health/" + target, "");
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return JsonReader.read(answer.bytes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"node/n", "checks/web", "state/critical", "service/web", "connect/web"})
  void addsTheChangesOnlyOnRequest(String path) throws JsonDecodeException {
    report("web", "passing", "fine");
    report("web", "critical", "refused");
    JsonNode before = read(path + "?details");
    report("web", "critical", "timeout");

    JsonNode found = read(path + "?details");

    assertThat(found.findValue("Changes").findValuesAsString("Output"))
        .containsExactly("refused", "fine");
    assertThat(found.findValue("ChangeCount").asInt()).isEqualTo(2);
    assertThat(found.findValue("Output").asString()).isEqualTo("timeout");
    assertThat(found.findValue("Since"))
        .isEqualTo(before.findValue("Since"))
        .isEqualTo(found.findValue("Changes").at("/0/Time"));
    assertThat(read(path).toString()).contains("timeout").doesNotContain("Since", "Change");
  }

  @Test
  void datesAChangeInATransaction() throws JsonDecodeException {
    report("web", "passing", "");
    put("txn", "[{'Check':{'Verb':'set','Check':{'Node':'n','CheckID':'t','Status':'warning'}}}]");

    assertThat(Instant.parse(read("state/warning?details").at("/0/Since").asString()))
        .isAfter(Instant.EPOCH);
  }

  @Test
  void filtersSelectFlappingChecks() throws JsonDecodeException {
    for (int i = 0; i < 6; i++) {
      assertThat(read("node/n?details&filter=Flapping==true")).isEmpty();
      report("web", i % 2 == 0 ? "critical" : "passing", "");
    }

    assertThat(read("node/n?details&filter=Flapping==true")).hasSize(1);
    assertThat(read("service/web?details&passing&filter=Checks.Flapping==true")).hasSize(1);
    assertThat(read("service/web?details&filter=Checks.Flapping==false")).isEmpty();
  }

  @Test
  void hidesTheOutputsOfAnotherServiceAlsoAfterTheCheckHasMoved() throws JsonDecodeException {
    report("db", "critical", "secret");
    for (String path : List.of("node/n", "checks/db", "state/any", "service/db")) {
      assertThat(read(path + "?details")).isEmpty();
    }
    var denied = api.send(webReader, "GET", "/v1/health/connect/db?details", "");
    assertThat(denied.status()).isEqualTo(403);

    report("web", "critical", "public");

    assertThat(read("node/n?details").findValuesAsString("Output"))
        .containsExactly("public", "public");
  }
}

package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.time.Duration;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryRetention;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The preview of a rollback, and the condition that ties a rollback to it.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KvRollbackTest {
  private final RunningApi api = RunningApi.secured();
  private long good;

  @BeforeEach
  void changeAFolder() {
    var retention = new HistoryRetention(Duration.ofDays(1), 100, 32 << 20);
    api.server.writes().propose(new HistoryCommand.Configure(retention, 1)).join();
    send("DELETE", "kv/p/?recurse", "");
    send("PUT", "kv/p/a?flags=7&ttl=1h", "a");
    send("PUT", "kv/p/b", "b");
    send("PUT", "kv/p/same", "");
    good = api.index();
    send("PUT", "kv/p/a", "bad");
    send("DELETE", "kv/p/b", "");
    send("PUT", "kv/p/c", "c");
  }

  @AfterAll
  void close() {
    api.close();
  }

  private Answer send(String method, String path, String body) {
    return api.send(MANAGEMENT, method, "/v1/" + path, body);
  }

  private JsonNode preview(String scope) {
    return new ObjectMapper()
        .readTree(send("GET", "kv-rollback/" + scope + "at=" + good, "").text());
  }

  private Answer apply(String scope, JsonNode preview) {
    String point = "at=" + preview.path("At") + "&cas=" + preview.path("Index");
    return send("PUT", "kv-rollback/" + scope + point, "");
  }

  @Test
  void appliesWhatThePreviewShows() {
    JsonNode preview = preview("p/?recurse&");
    assertThat(preview.findValuesAsString("Key")).containsExactly("p/c", "p/a", "p/b");
    assertThat(preview.findValuesAsString("Change"))
        .containsExactly("deleted", "updated", "created");
    assertThat(preview.at("/Changes/1").toString().replace('"', '\''))
        .endsWith("'OldValue':'YmFk','Value':'YQ==','OldFlags':0,'Flags':7,'TTL':'1h0m0s'}");
    assertThat(send("GET", "kv/p/a?raw", "").text()).isEqualTo("bad");

    send("PUT", "kv/outside", "");
    assertThat(apply("p/?recurse&", preview).text())
        .isEqualToIgnoringWhitespace("{\"Written\":2,\"Deleted\":1}");
    assertThat(preview("p/?recurse&").path("Changes")).isEmpty();
  }

  @Test
  void countsTheKeysOfSessionsThatItSkips() {
    String created =
        send(
                "PUT",
                "session/create",
                "{\"Behavior\":\"delete\",\"Checks\":[],\"LockDelay\":\"0s\"}")
            .text();
    String session = new ObjectMapper().readTree(created).path("ID").asString();
    assertThat(send("PUT", "kv/p/worker?acquire=" + session, "w").text()).contains("true");
    JsonNode preview = preview("p/?recurse&");
    assertThat(preview.path("Skipped").asInt()).isOne();
    assertThat(apply("p/?recurse&", preview).text())
        .isEqualToIgnoringWhitespace("{\"Written\":2,\"Deleted\":1,\"Skipped\":1}");
  }

  @Test
  void showsTheEffectsOnLocksTtlsAndChecks() {
    send("PUT", "catalog/register", "{\"Node\":\"n\",\"Address\":\"10.0.0.1\"}");
    String session =
        new ObjectMapper()
            .readTree(send("PUT", "session/create", "{\"Node\":\"n\",\"Checks\":[]}").text())
            .path("ID")
            .asString();
    send("PUT", "kv-health/p/a", "{\"Checks\":[{\"Node\":\"n\",\"CheckID\":\"disk\"}]}");
    good = api.index();
    send("DELETE", "kv/p/a", "");
    send("PUT", "kv/p/b?acquire=" + session, "");
    send("PUT", "kv/p/c?ttl=2h", "temporary");

    JsonNode preview = preview("p/?recurse&");
    assertThat(preview.at("/Changes/2/RestoresChecks").asBoolean()).isTrue();
    assertThat(preview.at("/Changes/0/Locked").asBoolean()).isTrue();
    assertThat(preview.at("/Changes/1/OldTTL").asString()).isEqualTo("2h0m0s");
    assertThat(preview.at("/Changes/1/TTL").isMissingNode()).isTrue();
    assertThat(preview.path("Locked").asInt()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "p/?recurse&, PUT, p/same, 409",
    "p/?recurse&, PUT, p/new, 409",
    "p/?recurse&, DELETE, p/same, 409",
    "p/a?, PUT, p/a, 409",
    "p/a?, DELETE, p/a, 409",
    "p/b?, PUT, p/b, 409",
    "p/a?, PUT, p/ab, 200"
  })
  void refusesARollbackAfterAChangeInItsScope(String scope, String method, String key, int status) {
    JsonNode preview = preview(scope);
    send(method, "kv/" + key, "later");
    String before = send("GET", "kv/p/?recurse", "").text();
    assertThat(apply(scope, preview).status()).isEqualTo(status);
    assertThat(send("GET", "kv/p/?recurse", "").text().equals(before)).isEqualTo(status == 409);
  }

  @ParameterizedTest
  @CsvSource({"0, 400", "x, 400", "999999999, 409", "18446744073709551615, 400"})
  void refusesAnIndexThatNoPreviewHad(String cas, int status) {
    assertThat(send("PUT", "kv-rollback/p/a?at=" + good + "&cas=" + cas, "").status())
        .isEqualTo(status);
  }

  @Test
  void showsNoPreviewThatWouldIncludeAHiddenKey() {
    String token =
        api.token("key_prefix \"p/\" { policy = \"read\" } key \"p/b\" { policy = \"deny\" }");
    long since = api.index();
    send("PUT", "kv/p/a", "later");
    for (String scope : new String[] {"p/?recurse&", "p/b?", "p/a?"}) {
      assertThat(api.send(token, "GET", "/v1/kv-rollback/" + scope + "at=" + since, "").status())
          .isEqualTo(scope.equals("p/a?") ? 200 : 403);
    }
  }

  @Test
  void limitsThePreviewAndCountsAllChanges() {
    for (int i = 100; i < 205; i++) {
      send("PUT", "kv/p/d" + i, i < 105 ? "x".repeat(500_000) : "x");
    }
    JsonNode preview = preview("p/?recurse&");
    assertThat(preview.path("Deleted").asInt()).isEqualTo(106);
    assertThat(preview.path("Changes")).hasSize(100);
    assertThat(preview.findValues("ValuesOmitted")).hasSize(1);
  }
}

package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.consulkv.http.listener.RawClient;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.keyvalue.kv.KeyHealthSummary;
import org.consulkv.state.kv.Key;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@Timeout(60)
class KeyHealthReadsTest {
  private static final String KEYS = "key_prefix \"\" { policy = \"read\" }\n";
  private static final String NODE = "node \"n\" { policy = \"read\" }\n";
  private static final String SERVICE = "service \"db\" { policy = \"read\" }\n";

  private final RunningApi api = RunningApi.secured();
  private final CheckedKeys keys = new CheckedKeys(api);

  @BeforeEach
  void fill() {
    keys.check("up", "passing", "output of up");
    keys.check("slow", "warning", "output of slow");
    keys.put("p/a?check=n/up");
    keys.put("p/b?check=n/slow");
    keys.put("p/c");
    keys.put("p/d/gone?check=n/gone");
    keys.put("p/own");
    keys.bindOwn("p/own");
  }

  @AfterEach
  void close() {
    api.close();
  }

  private RawClient.Answer get(String target) {
    return api.send(MANAGEMENT, "GET", "/v1/" + target, "");
  }

  private JsonNode json(String target) {
    return StreamClient.JSON.readTree(get(target).text());
  }

  private List<String> names(String target) {
    return json(target).findValuesAsString("Key");
  }

  private static String filter(String expression) {
    return "kv/p/?recurse&filter=" + URLEncoder.encode(expression, StandardCharsets.UTF_8);
  }

  @Test
  void passingSelectsKeysInEveryFormOfRead() {
    assertThat(names("kv/p/?recurse&passing")).containsExactly("p/a", "p/c");
    assertThat(names("kv/p/?recurse&passing=false")).hasSize(5);
    assertThat(names("kv-health/p/?recurse&passing")).containsExactly("p/a", "p/c");
    assertThat(json("kv/p/?keys&passing&separator=/")).hasToString("[\"p/a\",\"p/c\"]");
    assertThat(json("kv/p/?recurse&passing&count").path("Count").asInt()).isEqualTo(2);
    String cursor = get("kv/p/?recurse&passing&limit=1").header("X-Consul-Next-Cursor");
    assertThat(names("kv/p/?recurse&passing&limit=1&cursor=" + cursor)).containsExactly("p/c");
    for (String form : List.of("", "&raw", "&details", "&recurse")) {
      assertThat(get("kv/p/a?passing" + form).status()).isEqualTo(200);
      assertThat(get("kv/p/b?passing" + form).status()).isEqualTo(404);
    }
  }

  @Test
  void refusesHealthInThePastAndMalformedParameters() {
    for (String target :
        List.of(
            "kv/p/a?passing&at=now",
            "kv/p/?keys&passing&at=now",
            filter("Health.Status == passing") + "&at=now",
            "kv/p/a?passing=maybe",
            "kv-health/p/a?at=now",
            "kv-health/")) {
      assertThat(get(target).status()).as(target).isEqualTo(400);
    }
  }

  @Test
  void filtersSelectTheStatusAndTheChecks() {
    assertThat(names(filter("Health.Status == passing"))).containsExactly("p/a", "p/c");
    assertThat(names(filter("Health.Checks.Missing == true"))).containsExactly("p/d/gone");
    assertThat(names(filter("Health.Checks is empty"))).containsExactly("p/c");
    assertThat(names(filter("slow in Health.Checks.Output"))).containsExactly("p/b");
  }

  @Test
  void aKeyIsStartingUntilItsFirstResult() {
    String failed = filter("Health.Status == critical and Health.Starting == false");
    String keyOnly = api.token(KEYS);
    assertThat(api.send(keyOnly, "GET", "/v1/kv/p/own?details", "").text())
        .contains("\"Status\": \"critical\"", "\"Starting\": true");
    assertThat(names(filter("Health.Starting == true"))).containsExactly("p/own");
    assertThat(names(failed)).containsExactly("p/d/gone");
    assertThat(get("kv/p/own?passing").status()).isEqualTo(404);
    long index = Long.parseLong(get(failed).header("X-Consul-Index"));

    keys.report("p/own", "critical", "refused");

    assertThat(names(failed + "&index=" + index)).containsExactly("p/d/gone", "p/own");
    assertThat(get("kv-health/p/?recurse").text()).doesNotContain("Starting");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv/p/own?details&", "kv-health/p/own?", "kv-health/p/own?recurse&"})
  void aStreamShowsThatAStartHasFailed(String target) throws IOException {
    String path = "/v1/" + target + "token=" + api.token(KEYS);
    try (var stream = new StreamClient(api.client(), path, StreamClient.NDJSON)) {
      assertThat(stream.next("result").toString()).contains("\"Starting\":true");

      keys.report("p/own", "critical", "refused");

      assertThat(stream.next("result").toString()).contains("critical").doesNotContain("Starting");
    }
  }

  @Test
  void onlyDetailsOfKeysWithChecksHaveHealth() {
    assertThat(get("kv/p/?recurse&passing").text()).doesNotContain("Health");
    assertThat(get("kv/p/c?details").text()).doesNotContain("Health");
    assertThat(get("kv/p/?recurse&details").text()).doesNotContain("Definition", "Changes");
    JsonNode health = json("kv/p/b?details").at("/0/Health");
    assertThat(health.path("Status").asString()).isEqualTo("warning");
    assertThat(health.at("/Checks/0/Output").asString()).isEqualTo("output of slow");
  }

  @Test
  void listsTheHealthOfAllKeysWithoutValues() {
    keys.report("p/own", "passing", "200 OK");

    JsonNode all = json("kv-health/p/?recurse");

    assertThat(all.findValues("Value")).isEmpty();
    assertThat(all.get(2)).hasToString("{\"Key\":\"p/c\",\"Status\":\"passing\",\"Checks\":[]}");
    assertThat(all.at("/3/Checks/0/Output").asString())
        .isEqualTo("The check is not in the catalog");
    assertThat(all.at("/4/DeleteAfter").asString()).isEqualTo("10m0s");
    assertThat(all.at("/4/Checks/0/Definition/HTTP").asString()).isEqualTo("http://target");
    assertThat(all.at("/4/Checks/0/Changes").findValuesAsString("Status"))
        .containsExactly("passing", "critical");
    assertThat(json("kv-health/p/own").get(0)).isEqualTo(all.get(4));
    assertThat(get("kv-health/p/").status()).isEqualTo(404);
  }

  @Test
  void theSummaryNamesFailingKeysWorstFirst() {
    assertThat(names("internal/ui/folder-health"))
        .startsWith("p/d/gone")
        .endsWith("p/b")
        .doesNotContain("p/a");
    assertThat(names("internal/ui/folder-health?all")).contains("p/a").doesNotContain("p/c");
    assertThat(names("internal/ui/folder-health?after=702f62"))
        .contains("p/d/gone")
        .doesNotContain("p/b");
    assertThat(get("internal/ui/folder-health?after=x").status()).isEqualTo(400);
  }

  @Test
  void theSummaryHasOnlyTheKeysAndChecksThatTheTokenMayRead() {
    String rule = "key \"p/b\" { policy = \"read\" }\n";
    String target = "/v1/internal/ui/folder-health?all";
    assertThat(api.send(api.token(rule), "GET", target, "").text())
        .contains("p/b", "\"Critical\":0,\"Warning\":1,\"Passing\":0")
        .doesNotContain("slow", "p/a", "gone");
    assertThat(api.send(api.token(rule + NODE + SERVICE), "GET", target, "").text())
        .contains("output of slow");
  }

  @Test
  void theSummaryExaminesOnlyOnePageOfKeys() {
    var read = new KeyHealthSummary(Key.of(""), false, 2);
    KeyHealthSummary.Page page =
        api.server.gateway().read(Envelope.ofSystem(), read, QueryOptions.STALE).join().value();
    assertThat(List.of(page.critical(), page.warning(), page.passing())).containsExactly(0, 1, 1);
    assertThat(page.next()).isEqualTo("702f62");
  }

  /// Everything that a token can read about the health of the keys.
  private List<String> views(String token, String key) {
    String txn = "[{\"KV\":{\"Verb\":\"%s\",\"Key\":\"" + key + "\"}}]";
    return List.of(
        api.send(token, "GET", "/v1/kv/" + key + "?details", "").text(),
        api.send(token, "GET", "/v1/kv/" + key + "?recurse&details", "").text(),
        api.send(token, "GET", "/v1/kv-health/" + key, "").text(),
        api.send(token, "GET", "/v1/kv-health/" + key + "?recurse", "").text(),
        api.send(token, "PUT", "/v1/txn?details", txn.formatted("get")).text(),
        api.send(token, "PUT", "/v1/txn?details", txn.formatted("get-tree")).text());
  }

  @Test
  void showsACheckOnlyToThoseWhoMayReadIt() {
    String probe = "/v1/" + filter("slow in Health.Checks.Output");
    for (String rules : List.of(KEYS, KEYS + NODE, KEYS + SERVICE)) {
      String token = api.token(rules);
      assertThat(views(token, "p/b"))
          .allSatisfy(
              view -> assertThat(view).contains("warning", "Filtered").doesNotContain("slow"));
      assertThat(api.send(token, "GET", probe, "").status()).isEqualTo(404);
    }
    String reader = api.token(KEYS + NODE + SERVICE);
    assertThat(views(reader, "p/b"))
        .allSatisfy(view -> assertThat(view).contains("output of slow").doesNotContain("Filtered"));
    assertThat(api.send(reader, "GET", probe, "").status()).isEqualTo(200);
    assertThat(views(api.token(NODE + SERVICE), "p/b")).noneMatch(it -> it.contains("warning"));
  }

  @Test
  void hidesChecksInTheResultsOfAWrite() {
    String txn = "[{\"KV\":{\"Verb\":\"set\",\"Key\":\"p/b\"}}]";
    String writer = api.token("key \"p/b\" { policy = \"write\" }");

    assertThat(api.send(writer, "PUT", "/v1/txn?details", txn).text())
        .contains("warning")
        .doesNotContain("slow");
    assertThat(api.send(MANAGEMENT, "PUT", "/v1/txn?details", txn).text())
        .contains("output of slow");
    assertThat(api.send(MANAGEMENT, "PUT", "/v1/txn", txn).text()).doesNotContain("Health");
  }

  @Test
  void showsADefinitionOnlyToThoseWhoMayWriteItsNode() {
    String readsAll = "node_prefix \"\" {policy=\"read\"} service_prefix \"\" {policy=\"read\"}";
    assertThat(views(api.token(KEYS), "p/own")).noneMatch(view -> view.contains("target"));
    assertThat(views(api.token(KEYS + readsAll), "p/own"))
        .allSatisfy(view -> assertThat(view).contains("http://target").doesNotContain("secret"));
    assertThat(views(api.token(KEYS + "node \"n\" { policy = \"write\" }"), "p/own"))
        .filteredOn(view -> view.contains("secret"))
        .hasSize(2);
  }

  @Test
  void theIndexRisesOnlyForThoseWhoAskForWhatChanged() {
    List<String> plain = List.of("kv/p/a", "kv/p/?recurse", filter("Size > 0"));
    List<String> statuses =
        List.of("kv/p/a?passing", "kv/p/?keys&passing", filter("Health.Status == passing"));
    List<String> outputs = List.of("kv/p/a?details", "kv/p/?recurse&details", "kv-health/p/a");
    long start = api.index();

    keys.check("up", "passing", "other output");
    assertThat(outputs).allMatch(target -> index(target) > start);
    assertThat(statuses).allMatch(target -> index(target) <= start);

    keys.check("up", "critical", "other output");
    assertThat(statuses).allMatch(target -> index(target) > start);
    assertThat(plain).allMatch(target -> index(target) <= start);
  }

  private long index(String target) {
    return Long.parseLong(get(target).header("X-Consul-Index"));
  }
}

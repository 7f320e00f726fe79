package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;
import static org.consulkv.http.StreamClient.NDJSON;

import java.io.IOException;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.consulkv.http.listener.RawClient;
import org.consulkv.server.cluster.activity.ReportOverload;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.activity.Servers;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

@Timeout(60)
class ActivityRoutesTest {
  private RunningApi api = RunningApi.secured();

  @AfterEach
  void close() {
    api.close();
  }

  private String put(String path, String body) {
    RawClient.Answer answer = api.send(MANAGEMENT, "PUT", "/v1/" + path, body);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return answer.text();
  }

  private void report(String node, String service, String status) {
    put(
        "catalog/register",
        """
        {"Node": "%1$s", "Address": "10.0.0.1", "Service": {"Service": "%2$s"},
         "Check": {"CheckID": "%2$s", "Name": "c", "ServiceID": "%2$s", "Status": "%3$s", "Output": "why"}}
        """
            .formatted(node, service, status));
  }

  private void failNode(String node) {
    put(
        "catalog/register",
        """
        {"Node": "%s", "Address": "10.0.0.1", "Check": {"Name": "disk", "Status": "critical", "Output": "full"}}
        """
            .formatted(node));
  }

  private JsonNode page(String token, String query) {
    RawClient.Answer answer = api.send(token, "GET", "/v1/activity?" + query, "");
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return StreamClient.JSON.readTree(answer.text());
  }

  /// The kind, node, service and key of each row.
  private List<String> rows(String token, String query) {
    return page(token, query)
        .path("Rows")
        .valueStream()
        .map(row ->
            String.join(
                "/",
                List.of("Kind", "Node", "ServiceName", "Key").stream()
                    .map(name -> row.path(name).asString())
                    .toList()))
        .toList();
  }

  private static String filter(String expression) {
    return "filter=" + URLEncoder.encode(expression, UTF_8);
  }

  @Test
  void aRowSaysWhatHappenedWhenAndWhy() {
    Instant before = Instant.now().minusSeconds(1);
    report("a", "web", "passing");
    report("a", "web", "critical");

    JsonNode row = page(MANAGEMENT, "since=1h&" + filter("Failure == true")).path("Rows").get(0);

    assertThat(Instant.parse(row.path("Time").asString())).isAfter(before);
    assertThat(
            List.of("CheckID", "From", "To", "Reason").stream().map(it -> row.path(it).asString()))
        .containsExactly("web", "passing", "critical", "why");
    assertThat(rows(MANAGEMENT, "until=1h")).isEmpty();
  }

  @Test
  void aServiceIncludesItsNodesAndAKeyTheChecksThatItNames() {
    report("a", "web", "passing");
    report("b", "db", "passing");
    report("b", "cache", "passing");
    put("kv/app/db?check=b/db", "");
    long start = page(MANAGEMENT, "").path("Next").asLong();
    failNode("a");
    report("b", "db", "critical");
    report("b", "cache", "critical");

    assertThat(rows(MANAGEMENT, "service=WEB&after=" + start)).containsExactly("check/a//");
    assertThat(rows(MANAGEMENT, "key=app/&after=" + start)).containsExactly("check/b/db/");
    assertThat(rows(MANAGEMENT, "node=b&after=" + start))
        .containsExactly("check/b/db/", "check/b/cache/");
  }

  @Test
  void aServiceIncludesANodeUntilItsInstanceWasRemoved() {
    report("a", "web", "passing");
    report("b", "db", "passing");
    long start = page(MANAGEMENT, "").path("Next").asLong();
    List.of("a", "b").forEach(this::failNode);
    put("catalog/deregister", "{\"Node\": \"a\"}");
    failNode("a");

    assertThat(rows(MANAGEMENT, "service=WEB&after=" + start))
        .containsExactly("check/a//", "instance/a/web/", "node/a//");
    assertThat(rows(MANAGEMENT, "service=web&" + filter("Failure == true")))
        .containsExactly("check/a//");
    assertThat(rows(api.token("node_prefix \"\" { policy = \"read\" }"), "service=web")).isEmpty();
  }

  @Test
  void omitsTheCredentialsOfAUrlThatAnAgentOfConsulHasReported() {
    put(
        "catalog/register",
        """
        {"Node": "a", "Address": "10.0.0.1", "Check": {"Name": "c", "Status": "critical",
         "Output": "HTTP GET http://me:secret@h/ready?api_key=secret: 503"}}
        """);

    assertThat(page(MANAGEMENT, filter("Failure == true")).findValuesAsString("Reason"))
        .containsExactly("HTTP GET http://h/ready?...: 503");
    assertThat(rows(MANAGEMENT, filter("Reason contains secret"))).isEmpty();
  }

  @Test
  void pagesInBothDirections() {
    List.of("a", "b", "c").forEach(service -> report("n", service, "passing"));
    String instances = filter("Kind == instance") + "&node=n&limit=2";

    JsonNode first = page(MANAGEMENT, instances);
    JsonNode latest = page(MANAGEMENT, instances + "&latest");

    assertThat(first.findValuesAsString("ServiceName")).containsExactly("a", "b");
    assertThat(latest.findValuesAsString("ServiceName")).containsExactly("b", "c");
    assertThat(List.of(first, latest))
        .allMatch(it -> it.path("More").asBoolean() && !it.path("Gap").asBoolean());
    assertThat(rows(MANAGEMENT, instances + "&after=" + first.path("Next")))
        .containsExactly("instance/n/c/");
    assertThat(rows(MANAGEMENT, instances + "&latest&before=" + latest.findValue("ID")))
        .containsExactly("instance/n/a/");
  }

  @Test
  void aTokenSeesOnlyTheSubjectsThatItMayRead() {
    report("a", "web", "critical");
    report("a", "db", "critical");
    report("b", "web", "critical");
    put("catalog/deregister", "{\"Node\": \"a\"}");
    api.server
        .writes()
        .propose(new ActivityCommand.RecordServers(new Servers("s", 2, "s"), 0))
        .join();

    String web =
        api.token("service \"web\" { policy = \"read\" } node \"a\" { policy = \"read\" }");

    assertThat(rows(web, ""))
        .containsExactly(
            "node/a//", "instance/a/web/", "check/a/web/", "instance/a/web/", "node/a//");
    assertThat(rows(api.token("operator = \"read\""), ""))
        .containsExactly("leader/s//", "voters///");
    assertThat(rows("", "")).isEmpty();
  }

  @Test
  void onlyOperatorsSeeAnOverloadBecauseItNamesCallers() {
    api.server
        .gateway()
        .execute(Envelope.ofSystem(), new ReportOverload("s", 1, 2, "10.0.0.9"))
        .join();

    assertThat(rows(api.token("operator = \"read\""), "")).containsExactly("overload/s//");
    assertThat(rows(api.token("node_prefix \"\" { policy = \"read\" }"), "node=s")).isEmpty();
  }

  @Test
  void aReaderOfAKeyCannotFindItsSessionsNodeOrNameWithAFilter() {
    report("a", "web", "passing");
    String session =
        StreamClient.JSON
            .readTree(
                put(
                    "session/create",
                    "{\"Node\": \"a\", \"Name\": \"secret\", \"NodeChecks\": []}"))
            .path("ID")
            .asString();
    put("kv/locks/a?acquire=" + session, "");
    put("session/destroy/" + session, "");
    String token = api.token("key_prefix \"locks/\" { policy = \"read\" }");
    String secret = filter("Reason contains secret");

    assertThat(rows(MANAGEMENT, secret)).containsExactly("lock/a//locks/a");
    assertThat(rows(token, "")).containsExactly("lock///locks/a");
    assertThat(rows(token, secret)).isEmpty();
    assertThat(rows(token, "node=a")).isEmpty();
    assertThat(rows(api.token("key \"other\" { policy = \"read\" }"), "")).isEmpty();
  }

  @Test
  void theNamesOfKeysNeedTheListPermissionIfItIsEnabled() throws IOException {
    try (RunningApi strict = RunningApi.secured("acl { enable_key_list_policy = true }")) {
      strict.send(
          MANAGEMENT,
          "PUT",
          "/v1/catalog/register",
          "{\"Node\": \"a\", \"Address\": \"10.0.0.1\"}");
      String session =
          StreamClient.JSON
              .readTree(
                  strict
                      .send(
                          MANAGEMENT,
                          "PUT",
                          "/v1/session/create",
                          "{\"Node\": \"a\", \"NodeChecks\": []}")
                      .text())
              .path("ID")
              .asString();
      strict.send(MANAGEMENT, "PUT", "/v1/kv/locks/a?acquire=" + session, "");
      strict.send(MANAGEMENT, "PUT", "/v1/session/destroy/" + session, "");
      String reader = strict.token("key_prefix \"\" { policy = \"read\" }");
      String lister = strict.token("key_prefix \"\" { policy = \"list\" }");

      assertThat(strict.send(reader, "GET", "/v1/activity", "").text()).doesNotContain("locks/a");
      assertThat(strict.send(reader, "GET", "/v1/activity?key=locks/a", "").text())
          .contains("locks/a");
      assertThat(strict.send(lister, "GET", "/v1/activity", "").text()).contains("locks/a");
    }
  }

  @Test
  void reportsAGapOnlyToReadersThatMissRows() {
    report("a", "web", "passing");
    long seen = page(MANAGEMENT, "").path("Next").asLong();

    api.server.writes().propose(new ActivityCommand.Prune(Long.MAX_VALUE, 1000)).join();

    assertThat(page(MANAGEMENT, "after=" + (seen - 1)).path("Gap").asBoolean()).isTrue();
    assertThat(page(MANAGEMENT, "after=" + seen).path("Gap").asBoolean()).isFalse();
    assertThat(page(MANAGEMENT, "since=" + Instant.now().plusSeconds(60)).path("Gap").asBoolean())
        .isFalse();
    JsonNode ofOtherCluster = page(MANAGEMENT, "after=1000000");
    assertThat(ofOtherCluster.path("Gap").asBoolean()).isTrue();
    assertThat(ofOtherCluster.path("Next").asLong()).isEqualTo(seen);
  }

  /// Each cluster has begun its log at another time, and may have fewer rows or more.
  @ParameterizedTest
  @CsvSource({"true,3", "true,30", "false,3", "false,30"})
  void aReaderFromAnotherClusterGetsAGapAndAllRowsAtOnce(boolean isOlder, int foreignRows)
      throws IOException {
    report("a", "web", "critical");
    long position;
    try (RunningApi other = RunningApi.secured()) {
      for (int i = 0; i < foreignRows; i++) {
        other.send(
            MANAGEMENT,
            "PUT",
            "/v1/catalog/register",
            "{\"Node\": \"n%d\", \"Address\": \"::1\"}".formatted(i));
      }
      position =
          StreamClient.JSON
              .readTree(other.send(MANAGEMENT, "GET", "/v1/activity", "").text())
              .path("Next")
              .asLong();
      if (isOlder) {
        api.close();
        api = RunningApi.secured();
        report("a", "web", "critical");
      }
    }
    IntStream.range(0, 10).forEach(i -> report("a", "s" + i, "passing"));
    String failures = "stale&" + filter("Failure == true");

    JsonNode page = page(MANAGEMENT, failures + "&index=1000&wait=10m&after=" + position);

    assertThat(page.path("Gap").asBoolean()).isTrue();
    assertThat(page.findValuesAsString("ServiceName")).containsExactly("web");
    assertThat(page(MANAGEMENT, "after=" + page.path("Next")).path("Gap").asBoolean()).isFalse();
    String target = "/v1/activity?token=" + MANAGEMENT + "&" + failures;
    try (var stream =
        new StreamClient(api.client(), target, NDJSON, "Last-Event-ID: " + position)) {
      stream.next("gap");
      assertThat(stream.next("activity").at("/Row/ServiceName").asString()).isEqualTo("web");
    }
  }

  @Test
  void aBlockingQueryEndsWithTheNextRow() throws IOException {
    report("a", "web", "passing");
    RawClient.Answer first = api.send(MANAGEMENT, "GET", "/v1/activity", "");
    try (RawClient client = api.client()) {
      client.get(
          "/v1/activity?token="
              + MANAGEMENT
              + "&index="
              + first.header("X-Consul-Index")
              + "&after="
              + StreamClient.JSON.readTree(first.text()).path("Next"));
      Await.until(() -> api.parked() == 1);

      report("a", "web", "critical");

      assertThat(StreamClient.JSON.readTree(client.answer().text()).findValuesAsString("To"))
          .containsExactly("critical");
    }
  }

  @Test
  void aStreamHasEachSelectedRowOnceAndResumes() throws IOException {
    String target =
        "/v1/activity?token=" + MANAGEMENT + "&" + filter("Kind == check and ServiceName == web");
    report("a", "web", "warning");
    String id;
    try (var stream = new StreamClient(api.client(), target, NDJSON)) {
      assertThat(stream.next("activity").at("/Row/To").asString()).isEqualTo("warning");
      Await.until(() -> api.parked() == 1);
      report("a", "db", "critical");
      report("a", "web", "critical");
      JsonNode event = stream.next("activity");
      assertThat(event.at("/Row/To").asString()).isEqualTo("critical");
      id = event.path("ID").asString();
    }
    report("a", "web", "passing");

    try (var stream =
        new StreamClient(api.client(), target + "&since=1ms", NDJSON, "Last-Event-ID: " + id)) {
      assertThat(stream.next("activity").at("/Row/To").asString()).isEqualTo("passing");
    }
    api.server.writes().propose(new ActivityCommand.Prune(Long.MAX_VALUE, 1000)).join();
    try (var stream = new StreamClient(api.client(), target, NDJSON, "Last-Event-ID: " + id)) {
      stream.next("gap");
      report("a", "web", "warning");
      assertThat(stream.next("activity").at("/Row/To").asString()).isEqualTo("warning");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "since=yesterday,since",
    "since=-1h,since",
    "until=03:12,until",
    "limit=0,limit",
    "limit=10001,limit",
    "after=-1,after",
    "before=x,before"
  })
  void namesAnInvalidParameter(String query, String name) {
    RawClient.Answer answer = api.send(MANAGEMENT, "GET", "/v1/activity?" + query, "");

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.text()).startsWith("Invalid " + name + " ").contains("must be");
  }
}

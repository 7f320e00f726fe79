package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.TestInstance.Lifecycle.PER_CLASS;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.config.definition.OwnChecks;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Binding.CheckRef;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Binding keys to checks over HTTP, with access control.
@TestInstance(PER_CLASS)
class KvBindingTest {
  private static final String KEYS = "key_prefix \"\" { policy = \"write\" }\n";

  private final RunningApi api = RunningApi.secured();

  @BeforeAll
  void register() {
    api.server
        .writes()
        .propose(
            new HistoryCommand.Configure(
                new HistoryRetention(Duration.ofHours(1), 100, 1 << 20), 1))
        .join();
    Answer answer =
        put(
            "/v1/catalog/register",
            "{'Node':'n2','Address':'10.0.0.2','Service':{'Service':'db'},"
                + "'Checks':[{'Name':'disk'},{'Name':'sql','ServiceID':'db'}]}");
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
  }

  @BeforeEach
  void reset() {
    api.send(RunningApi.MANAGEMENT, "DELETE", "/v1/kv/k", "");
    put("/v1/kv/k", "v");
  }

  @AfterAll
  void close() {
    api.close();
  }

  private Answer put(String target, String body) {
    return put(RunningApi.MANAGEMENT, target, body);
  }

  private Answer put(String token, String target, String body) {
    return api.send(token, "PUT", target, body.replace('\'', '"'));
  }

  private static String transaction(String verb, String binding) {
    return "[{'KV':{'Verb':'" + verb + "','Key':'k','Binding':" + binding + "}}]";
  }

  private Optional<BoundKey> bound() {
    return api.store.snapshot().first(BindingTables.ID, Key.of("k"), WatchSet.NONE);
  }

  private Binding binding() {
    return bound().map(BoundKey::binding).orElse(Binding.NONE);
  }

  private OwnCheck own() {
    return Objects.requireNonNull(binding().own());
  }

  @Test
  void namesChecksOfTheAgentAndOfOtherNodes() {
    put("/v1/kv/k?check=service:db&check=n2/a/b&check=/c/d&check=n2/a/b&delete-after=10m", "v");

    assertThat(binding())
        .isEqualTo(
            new Binding(
                List.of(
                    new CheckRef("node1", "service:db"),
                    new CheckRef("n2", "a/b"),
                    new CheckRef("node1", "c/d")),
                null,
                Duration.ofMinutes(10)));
  }

  @Test
  void showsAReaderOfTheKeyNoQueryOfItsCheck() {
    put("/v1/kv/k?http=https://h/ready%3Fapi_key=secret", "v");
    String reader =
        api.token("key_prefix \"\" { policy = \"read\" } node_prefix \"\" { policy = \"read\" }");

    for (String path : List.of("/v1/kv/k?details", "/v1/kv-health/k")) {
      assertThat(api.send(reader, "GET", path, "").text())
          .contains("https://h/ready?...")
          .doesNotContain("secret");
    }
  }

  @Test
  void setsTheFieldsOfTheOwnCheckFromParameters() {
    put(
        "/v1/kv/k?http=https://me:secret@h/ready&timeout=2s&tls-skip-verify&expect-status=200,204"
            + "&expect-body=ok&reject-body=down&grace=1m",
        "v");

    CheckDefinition definition = OwnChecks.definition(own());
    assertThat(own().node()).isEqualTo("node1");
    assertThat(own().target()).isEqualTo("https://h/ready");
    assertThat(definition.probe().http()).isEqualTo("https://me:secret@h/ready");
    assertThat(definition.interval()).isEqualTo(Duration.ofSeconds(10));
    assertThat(own().definition().toUtf8().replace('"', '\''))
        .contains(
            "'Timeout':'2s'",
            "'TLSSkipVerify':true",
            "'ExpectStatus':[200,204]",
            "'ExpectBody':'ok'",
            "'RejectBody':'down'",
            "'GracePeriod':'1m0s'");
  }

  @Test
  void keepsTheRegistrationOfAnEqualCheckHoweverItIsWritten() {
    put("/v1/kv/k?tcp=h:1&check=n2/disk", "v");
    BoundKey first = bound().orElseThrow();
    String json = "{'Checks':[{'Node':'n2','CheckID':'disk'}],'Check':{'tcp':'h:1','ID':'x'}}";

    for (Answer answer :
        List.of(
            put("/v1/kv/k", "other"),
            put("/v1/kv-health/k?check=n2/disk&interval=10000ms&tcp=h:1", ""),
            put("/v1/kv-health/k", json),
            put("/v1/txn", transaction("set", json)),
            put("/v1/txn", transaction("bind", json)))) {
      assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    }

    assertThat(bound()).contains(first);
  }

  @Test
  void storesADefinitionThatARequestCanRepeatInAnyOrder() {
    put("/v1/kv-health/k", "{'Check':{'HTTP':'http://h','Header':{'A':['1'],'B':['2']}}}");
    BoundKey first = bound().orElseThrow();

    assertThat(put("/v1/kv-health/k", "{'Check':" + own().definition().toUtf8() + "}").status())
        .isEqualTo(200);
    put("/v1/kv-health/k", "{'Check':{'Header':{'B':['2'],'A':['1']},'HTTP':'http://h'}}");

    assertThat(bound()).contains(first);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          PUT    | kv/k?no-checks | v
          PUT    | kv-health/k    | {}
          DELETE | kv-health/k    | ``
          PUT    | txn            | [{"KV":{"Verb":"bind","Key":"k","Binding":{}}}]
          """)
  void removesTheBinding(String method, String target, String body) {
    put("/v1/kv/k?check-ttl=5s", "v");
    assertThat(own().ttl()).isEqualTo(Duration.ofSeconds(5));

    api.send(RunningApi.MANAGEMENT, method, "/v1/" + target, body);

    assertThat(bound()).isEmpty();
  }

  @Test
  void refusesAnUnusableTargetInJson() {
    String binding = "{'Check':{'TCP':'localhost'}}";
    assertThat(put("/v1/kv-health/k", binding).text()).contains("must be HOST:PORT");
    assertThat(put("/v1/txn", "[{'KV':{'Verb':'set','Key':'k','Binding':" + binding + "}}]").text())
        .contains("must be HOST:PORT");
  }

  @Test
  void loadsAStoredCheckWithAnUnusableTarget() {
    Bytes definition = Bytes.utf8("{\"TCP\":\"localhost\",\"Interval\":\"10s\"}");
    var stored =
        new Binding.OwnCheck(
            "n", "tcp", "localhost", definition, Duration.ZERO, "critical", Duration.ZERO);
    assertThat(OwnChecks.definition(stored).probe().tcp()).isEqualTo("localhost");
  }

  @Test
  void doesNotBindAMissingKey() {
    assertThat(put("/v1/kv-health/none?check=a", "").text().strip()).isEqualTo("false");
    assertThat(put("/v1/txn", "[{'KV':{'Verb':'bind','Key':'none','Binding':{}}}]").text())
        .contains("failed to bind key");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "check=",
        "check=n2/",
        "check=a%00b",
        "check=n%0A/a",
        "http=",
        "http=localhost:8080",
        "http=ftp://h",
        "http=http://",
        "tcp=localhost",
        "tcp=h:0",
        "tcp=http://h:1",
        "grpc=h/service",
        "http=http://h&tcp=h:1",
        "tcp=h:1&tcp=h:2",
        "interval=5s",
        "check=a&timeout=1s",
        "check-ttl=5s&interval=1s",
        "check-ttl=0",
        "tcp=h:1&interval=-1s",
        "tcp=h:1&expect-body=x",
        "http=http://h&grpc-use-tls",
        "http=http://h&expect-status=2xx",
        "http=http://h&expect-body=(",
        "http=http://h&tls-skip-verify=perhaps",
        "delete-after=1m",
        "check=a&delete-after=soon",
        "no-checks&check=a"
      })
  void refusesInvalidParameters(String query) {
    long index = api.index();

    assertThat(put("/v1/kv/k?" + query, "v").status()).isEqualTo(400);
    assertThat(put("/v1/kv-health/k?" + query, "").status()).isEqualTo(400);
    assertThat(api.index()).isEqualTo(index);
  }

  List<String> invalidBindings() {
    return List.of(
        "{'Check':{}}",
        "{'Check':{'Args':['id'],'Interval':'1s'}}",
        "{'Check':{'Args':['id'],'TCP':'h:1'}}",
        "{'Check':{'DockerContainerID':'c','TTL':'1s'}}",
        "{'Check':{'AliasNode':'n2'}}",
        "{'Check':{'OSService':'ssh'}}",
        "{'Check':{'TCP':'h:1','Node':'n2'}}",
        "{'Check':{'TCP':'h:1','ServiceID':'db'}}",
        "{'Check':{'TCP':'h:1','Token':'t'}}",
        "{'Check':{'TCP':'h:1','Status':'fine'}}",
        "{'Check':{'TCP':'h:1','OutputMaxSize':6145}}",
        "{'Check':{'HTTP':'http://h','Body':'" + "x".repeat(9_000) + "'}}",
        "{'Checks':[{'Node':'n2'}]}",
        "{'Checks':[{'CheckID':'a\\u0000'}]}",
        "{'Checks':[" + "{'CheckID':'a'},".repeat(Binding.MAX_CHECKS) + "{'CheckID':'a'}]}",
        "{'Checks':[{'CheckID':'a'}],'DeleteAfter':'-1s'}",
        "{'Chekcs':[]}");
  }

  @Test
  void refusesInvalidJson() {
    long index = api.index();

    for (String json : invalidBindings()) {
      assertThat(put("/v1/kv-health/k", json).status()).as(json).isEqualTo(400);
      assertThat(put("/v1/txn", transaction("set", json)).status()).as(json).isEqualTo(400);
    }
    assertThat(put("/v1/txn", transaction("get", "{}")).status()).isEqualTo(400);
    assertThat(put("/v1/txn", transaction("bind", "null")).status()).isEqualTo(400);
    assertThat(put("/v1/kv-health/k", "").status()).isEqualTo(400);
    assertThat(put("/v1/kv-health/k?check=a", "{}").status()).isEqualTo(400);
    assertThat(api.index()).isEqualTo(index);
  }

  @Test
  void readsNoMoreBindingsThanATransactionMayHaveOperations() {
    String valid = "{'KV':{'Verb':'bind','Key':'k','Binding':{}}},";

    Answer answer =
        put("/v1/txn", "[" + valid.repeat(200) + valid.replace("{}", "{'a':1}") + "{}]");

    assertThat(answer.status()).isEqualTo(413);
  }

  @Test
  void refusesToDeleteKeysByTheirHealth() {
    assertThat(api.send(RunningApi.MANAGEMENT, "DELETE", "/v1/kv/?recurse&passing", "").status())
        .isEqualTo(400);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          disk | node "n2" { policy = "read" }                                       | true
          disk | node "node1" { policy = "write" }                                   | false
          sql  | node "n2" { policy = "read" } service "db" { policy = "read" }      | true
          sql  | node "n2" { policy = "write" }                                      | false
          SQL  | node "n2" { policy = "write" }                                      | false
          sql  | service "db" { policy = "write" }                                   | false
          none | node "n2" { policy = "write" } service "db" { policy = "read" }     | false
          none | node "n2" { policy = "read" } service_prefix "" { policy = "read" } | true
          own  | node "node1" { policy = "write" }                                   | true
          own  | node_prefix "" { policy = "read" } node "n2" { policy = "write" }   | false
          """)
  void needsThePermissionForTheCheckOnEveryWay(String check, String rules, boolean allowed) {
    String token = api.token(KEYS + rules);
    boolean isOwn = check.equals("own");
    String query = isOwn ? "?tcp=h:1" : "?check=n2/" + check;
    String json =
        isOwn ? "{'Check':{'TCP':'h:1'}}" : "{'Checks':[{'Node':'n2','CheckID':'" + check + "'}]}";

    assertThat(put(token, "/v1/kv/k" + query, "v").status()).isEqualTo(allowed ? 200 : 403);
    assertThat(put(token, "/v1/kv-health/k", json).status()).isEqualTo(allowed ? 200 : 403);
    for (String verb : List.of("set", "bind")) {
      assertThat(put(token, "/v1/txn", transaction(verb, json)).status())
          .isEqualTo(allowed ? 200 : 409);
    }
    assertThat(bound().isPresent()).isEqualTo(allowed);
  }

  @Test
  void tellsAWriterOfTheKeyWhichPermissionIsMissing() {
    String token = api.token(KEYS);

    assertThat(put(token, "/v1/kv/k?tcp=h:1", "").text())
        .contains("lacks permission 'node:write' on ");
    assertThat(put(token, "/v1/kv/k?check=n2/disk", "").text())
        .endsWith("lacks permission 'node:read' on \"n2\"");
  }

  @Test
  void deniesAMissingCheckLikeAnUnreadableOne() {
    String token = api.token(KEYS + "node \"n2\" { policy = \"read\" }");

    assertThat(put(token, "/v1/kv/k?check=n2/sql", "").text())
        .isEqualTo(put(token, "/v1/kv/k?check=n2/none", "").text())
        .doesNotContain("db");
  }

  @ParameterizedTest
  @CsvSource({
    "tcp=h:1, node1, k?",
    "tcp=%7Bvalue%7D, node1, k?recurse&",
    "tcp=h:1&probe-from=servers, " + AgentlessNode.NAME + ", k?recurse&",
    "tcp=%7Bvalue%7D&probe-from=servers, " + AgentlessNode.NAME + ", k?",
    "check-ttl=1m, '', k?recurse&",
    "check=n2/sql, '', k?"
  })
  void aRollbackRestartsTheChecksOrWritesNothing(String check, String node, String scope) {
    put("/v1/kv/k?" + check, "h:1");
    var binding = bound().orElseThrow().binding();
    String rollback = "/v1/kv-rollback/" + scope + "at=" + api.index();
    api.send(RunningApi.MANAGEMENT, "DELETE", "/v1/kv/k", "");
    String rules = "key_prefix \"k\" { policy = \"write\" }\n";

    if (!node.isEmpty()) {
      Answer refused = put(api.token(rules), rollback, "");
      assertThat(refused.status()).isEqualTo(403);
      assertThat(refused.text()).contains("node:write").doesNotContain("node1");
      assertThat(api.send(RunningApi.MANAGEMENT, "GET", "/v1/kv/k", "").status()).isEqualTo(404);
      rules += "node \"" + node + "\" { policy = \"write\" }";
    }
    String team = api.token(rules);
    assertThat(put(team, rollback + "&cas=" + (api.index() + 100), "").status()).isEqualTo(409);
    assertThat(put(team, rollback, "").status()).isEqualTo(200);
    assertThat(bound().map(BoundKey::binding)).contains(binding);
    assertThat(bound().map(BoundKey::isSuspended)).contains(false);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/kv/k", "/v1/kv-health/k", "/v1/txn"})
  void aNameRevealsNoLaterCheckOfAServiceThatTheCallerMayNotRead(String route) {
    String token =
        api.token(
            KEYS + "node \"n3\" { policy = \"read\" } service \"mine\" { policy = \"read\" }");
    registerPassingCheckOf("mine");
    if (route.equals("/v1/txn")) {
      put(token, route, transaction("bind", "{'Checks':[{'Node':'n3','CheckID':'c'}]}"));
    } else {
      put(token, route + "?check=n3/c", "");
    }
    put("/v1/kv/any?check=n3/c", "");
    assertThat(api.send(token, "GET", "/v1/kv/k?passing", "").status()).isEqualTo(200);

    registerPassingCheckOf("secret");
    assertThat(api.send(token, "GET", "/v1/kv/k?passing", "").status()).isEqualTo(404);
    assertThat(api.send(token, "GET", "/v1/kv-health/k", "").text())
        .contains("not in the catalog")
        .doesNotContain("secret", "Filtered");
    assertThat(api.send(token, "GET", "/v1/kv/any?passing", "").status()).isEqualTo(200);

    registerPassingCheckOf("MINE");
    assertThat(api.send(token, "GET", "/v1/kv/k?passing", "").status()).isEqualTo(200);
  }

  @Test
  void showsTheNameOfAMissingCheckOnlyToThoseWhoMayReadAllServices() {
    String nodes = KEYS + "node_prefix \"\" { policy = \"read\" }\n";
    String services = nodes + "service_prefix \"\" { policy = \"read\" }";
    put("/v1/kv/k?check=n2/service:secret", "v");

    for (String target : List.of("/v1/kv-health/k", "/v1/kv/k?details")) {
      assertThat(api.send(api.token(nodes), "GET", target, "").text())
          .contains("Filtered")
          .doesNotContain("secret");
      assertThat(api.send(api.token(services), "GET", target, "").text()).contains("secret");
    }
  }

  private void registerPassingCheckOf(String service) {
    String body =
        "{'Node':'n3','Address':'10.0.0.3','Service':{'ID':'s','Service':'NAME'},'Check':"
            + "{'CheckID':'c','Name':'c','ServiceID':'s','Status':'passing','Output':'NAME'}}";
    assertThat(put("/v1/catalog/register", body.replace("NAME", service)).status()).isEqualTo(200);
  }

  @Test
  void aTtlCheckNeedsOnlyThePermissionForItsKey() {
    String token = api.token(KEYS);
    String json = "{'Check':{'TTL':'1m'}}";

    assertThat(put(token, "/v1/kv/k?check-ttl=1m", "v").status()).isEqualTo(200);
    assertThat(put(token, "/v1/kv-health/k", json).status()).isEqualTo(200);
    assertThat(put(token, "/v1/txn", transaction("set", json)).status()).isEqualTo(200);
    assertThat(put(token, "/v1/kv-heartbeat/k", "").status()).isEqualTo(200);
    assertThat(api.send(token, "GET", "/v1/kv-health/k", "").text())
        .contains("passing")
        .doesNotContain("node1");
    assertThat(put(api.token(KEYS.replace("write", "read")), "/v1/kv/k?check-ttl=1m", "").status())
        .isEqualTo(403);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'Check':{'TTL':'1m','TCP':'h:1'}}",
        "{'Check':{'TTL':'1m','HTTP':'http://h/','Interval':'1s'}}",
        "{'Check':{'TTL':'1m','Args':['true']}}",
        "{'Check':{'TTL':'1m','AliasNode':'n2'}}",
        "{'Check':{'TTL':'1m','ServiceID':'db'}}",
        "{'Check':{'TTL':'1m'},'ProbeFrom':'servers'}",
        "{'Check':{'TTL':'1m'},'Checks':[{'Node':'n2','CheckID':'disk'}]}"
      })
  void aTtlCheckBringsNoOtherCheckWithIt(String json) {
    assertThat(put(api.token(KEYS), "/v1/kv-health/k", json).status()).isIn(400, 403);
    assertThat(bound()).isEmpty();
  }
}

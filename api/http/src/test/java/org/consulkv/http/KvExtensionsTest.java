package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.TestInstance.Lifecycle.PER_CLASS;

import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvTable;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Expiring keys, history, lists, conditions and fencing over HTTP, with access control.
@TestInstance(PER_CLASS)
class KvExtensionsTest {
  private static final String CURSOR = "X-Consul-Next-Cursor";

  private final RunningApi api = RunningApi.secured();
  private final String limited =
      api.token(
          """
          key_prefix "p/" { policy = "write" }
          key_prefix "p/b" { policy = "deny" }
          key "p/a/b" { policy = "deny" }
          """);

  @BeforeEach
  void reset() {
    api.server.gateway().execute(Envelope.ofSystem(), new KvWrites.Delete(Key.of(""), true)).join();
    configure(HistoryRetention.OFF);
    configure(new HistoryRetention(Duration.ofHours(1), 100, 1 << 20));
  }

  @AfterAll
  void close() {
    api.close();
  }

  @Test
  void onlyAReaderOfAllKeysGetsTheSecretOfAFolder() throws Exception {
    String writer = api.token("key_prefix \"\" { policy = \"write\" }");
    assertThat(api.send(limited, "PUT", "/v1/kv-secret/p/", "").status()).isEqualTo(403);
    api.send(writer, "PUT", "/v1/kv/p/a", "1");
    String secret = api.send(writer, "PUT", "/v1/kv-secret/p/", "").text();

    assertThat(secret).containsPattern("[0-9a-f]{64}");
    assertThat(api.send(limited, "PUT", "/v1/kv-secret/p/", "").text()).isEqualTo(secret);
    assertThat(api.send(writer, "PUT", "/v1/kv-secret/q/", "").text()).isNotEqualTo(secret);
    api.send(writer, "PUT", "/v1/kv/p/b", "password");
    assertThat(api.send(limited, "PUT", "/v1/kv-secret/p/", "").status()).isEqualTo(403);
  }

  private void configure(HistoryRetention retention) {
    api.server.writes().propose(new HistoryCommand.Configure(retention, 1)).join();
  }

  private void set(String key, String value) {
    api.server
        .gateway()
        .execute(
            Envelope.ofSystem(),
            new KvWrites.Put(new KvCommand.Set(Key.of(key), Bytes.utf8(value), 0)))
        .join();
  }

  private Answer get(String target) {
    return api.send(RunningApi.MANAGEMENT, "GET", target, "");
  }

  private Answer put(String target, String body) {
    return api.send(RunningApi.MANAGEMENT, "PUT", target, body.replace('\'', '"'));
  }

  private Answer getLimited(String target) {
    return api.send(limited, "GET", target, "");
  }

  private static JsonNode json(Answer answer) {
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    try {
      return JsonReader.read(answer.bytes());
    } catch (JsonDecodeException e) {
      throw new AssertionError(e);
    }
  }

  private static List<String> keys(Answer answer) {
    List<String> keys = new ArrayList<>();
    if (answer.status() != 404) {
      json(answer).forEach(one -> keys.add((one.isObject() ? one.path("Key") : one).asString()));
    }
    return keys;
  }

  private List<String> pages(String target, int limit, Runnable between) {
    List<String> all = new ArrayList<>();
    String cursor = "";
    do {
      Answer page = getLimited(target + "&limit=" + limit + "&cursor=" + cursor);
      cursor = page.header(CURSOR);
      assertThat(keys(page)).hasSizeBetween(cursor.isEmpty() ? 0 : limit, limit);
      all.addAll(keys(page));
      between.run();
    } while (!cursor.isEmpty());
    return all;
  }

  @SeededTest(runs = 8)
  void pagesAddUpToThePlainListWhileOthersWrite(Gen gen) {
    reset();
    Supplier<String> anyKey = () -> "p/" + gen.oneOf("a", "b", "c", "ä") + gen.text("ab/", 3);
    for (int i = 0; i < 25; i++) {
      set(anyKey.get(), "v");
    }
    int limit = 1 + gen.below(5);
    Set<String> deleted = new HashSet<>();
    Runnable write =
        () -> {
          set(anyKey.get(), "w");
          String key = anyKey.get();
          deleted.add(key);
          api.server
              .gateway()
              .execute(Envelope.ofSystem(), new KvWrites.Delete(Key.of(key), false))
              .join();
        };
    for (String list : List.of("/v1/kv/p/?recurse", "/v1/kv/p/?keys&separator=/")) {
      List<String> plain = keys(getLimited(list));
      assertThat(json(getLimited(list + "&count")).path("Count").asInt()).isEqualTo(plain.size());
      assertThat(pages(list + "&at=now", limit, write)).isEqualTo(plain);
    }
    configure(HistoryRetention.OFF);
    deleted.clear();
    List<String> lasting = keys(getLimited("/v1/kv/p/?keys"));
    List<String> seen = pages("/v1/kv/p/?keys", limit, write);
    lasting.removeAll(deleted);
    assertThat(seen).isSorted().doesNotHaveDuplicates();
    assertThat(lasting).isSubsetOf(seen);
  }

  @Test
  void limitsTheDepth() {
    List.of("p/a", "p/b/", "p/b/c", "p/b/d/e", "p/b/d/f", "p/b0").forEach(key -> set(key, ""));
    assertThat(keys(get("/v1/kv/p/?recurse&depth=1"))).containsExactly("p/a", "p/b/", "p/b0");
    assertThat(keys(get("/v1/kv/p/?keys&depth=2")))
        .containsExactly("p/a", "p/b/", "p/b/c", "p/b/d/", "p/b0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Key matches "^[ab]$"           | ab
          Value contains plain           | c
          Size <= 5                      | cd
          Size < 5 and ModifyIndex >= 1  | d
          Flags > 9223372036854775807    | d
          JSON.port == 80                | a
          JSON.port != 80                | bcd
          JSON.port > 80.5               | b
          x in JSON.tags                 | a
          JSON.tags["1"] == true         | a
          JSON.tags is not empty         | a
          name in JSON                   | b
          JSON.name matches "^ü"         | b
          """)
  void filters(String filter, String expected) {
    put("/v1/kv/a", "{'port': 80.0, 'tags': ['x', true]}");
    put("/v1/kv/b", "{'port': 1e400, 'tags': [], 'name': 'über'}");
    put("/v1/kv/c", "plain");
    put("/v1/kv/d?flags=18446744073709551615", "");
    assertThat(
            String.join("", keys(get("/v1/kv/?keys&filter=" + URLEncoder.encode(filter, UTF_8)))))
        .isEqualTo(expected);
  }

  @Test
  void revealsNothingAboutKeysThatTheCallerMayNotRead() {
    assertThat(
            getLimited("/v1/kv/p/b/absent?keys&limit=1")
                .header("X-Consul-Results-Filtered-By-ACLs"))
        .as("the same with and without hidden keys")
        .isEqualTo("true");
    set("p/a/b", "secret");
    Answer filtered = getLimited("/v1/kv/p/?keys&depth=1&filter=Value==secret");
    assertThat(filtered.status()).isEqualTo(404);
    assertThat(filtered.header("X-Consul-Results-Filtered-By-ACLs")).isEqualTo("true");
    for (String target :
        List.of("kv/p/a/b?at=now", "kv/p/a/b?details", "kv/p/a/b?count", "kv-history/p/a/b?keys")) {
      assertThat(getLimited("/v1/" + target).status()).as(target).isEqualTo(403);
    }
    assertThat(api.send(limited, "PUT", "/v1/kv-rollback/p/?recurse&at=now", "").status())
        .isEqualTo(403);
    for (String verb : List.of("delete", "renew", "check-lock")) {
      String body =
          "{'Else':[{'KV':{'Verb':'%s','Key':'p/a/b'}}]}".formatted(verb).replace('\'', '"');
      assertThat(api.send(limited, "PUT", "/v1/txn", body).text()).contains("Permission denied");
    }
  }

  @Test
  void hidesDeletedKeysThatTheCallerMayNotRead() {
    List.of("p/a/b", "p/b", "p/c").forEach(key -> set(key, "v"));
    String past = "/v1/kv/p/?at=" + api.index();
    api.server.gateway().execute(Envelope.ofSystem(), new KvWrites.Delete(Key.of(""), true)).join();
    assertThat(keys(get(past + "&keys"))).hasSize(3);
    for (String list : List.of("&keys", "&recurse", "&recurse&depth=1", "&keys&filter=Value==v")) {
      assertThat(pages(past + list, 1, () -> {})).as(list).containsExactly("p/c");
    }
    assertThat(json(getLimited(past + "&keys&count")).path("Count").asInt()).isOne();
  }

  @Test
  void wakesABlockedCount() {
    set("p/a", "");
    set("p/c", "");
    String count = "/v1/kv/p/?keys&count";
    String index = getLimited(count).header("X-Consul-Index");
    var waiting = CompletableFuture.supplyAsync(() -> getLimited(count + "&index=" + index));
    Await.until(() -> api.parked() == 1);
    put("/v1/kv-renew/p/a?ttl=1ms", "");
    assertThat(json(waiting.join()).path("Count").asInt()).isOne();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          PUT    | kv/a?ttl                   | ttl    | v
          PUT    | kv/a?ttl=0                 | ttl    | v
          PUT    | kv/a?ttl=-1s               | ttl    | v
          PUT    | kv/a?ttl=30                | ttl    | v
          PUT    | kv/a?ttl=99999999999h      | ttl    | v
          PUT    | kv/a?ttl=1s&ttl=2s         | ttl    | v
          PUT    | kv-renew/a?cas=1           | cas    | v
          PUT    | kv-rollback/a              | at     | v
          DELETE | kv/?recurse&filter=Size==1 | filter | v
          DELETE | kv/?recurse&cursor=abc     | cursor | v
          DELETE | kv/?recurse&count          | count  | v
          DELETE | kv/a?at=1                  | at     | v
          PUT    | kv-rollback/a?at=now&count | count  | v
          GET    | kv/a?at=yesterday          | at     | v
          GET    | kv/a?at=999999999          | future | v
          GET    | kv/a?details&raw           | raw    | v
          GET    | kv/?keys&limit=0           | limit  | v
          GET    | kv/?keys&depth=4294967297  | depth  | v
          GET    | kv/?keys&cursor=abc        | cursor | v
          GET    | kv/?keys&filter=Sise==1    | Sise   | v
          PUT    | txn | TTL     | [{'KV':{'Verb':'set','Key':'a','TTL':30}}]
          PUT    | txn | TTL     | [{'KV':{'Verb':'delete','Key':'a','TTL':'1s'}}]
          PUT    | txn | If      | {'If':[{'KV':{'Verb':'set','Key':'a'}}]}
          PUT    | txn | If      | {'If':[{}],'Then':[{'KV':{'Verb':'set','Key':'a'}}]}
          PUT    | txn | If      | {'If':[null],'Then':[{'KV':{'Verb':'set','Key':'a'}}]}
          PUT    | txn | Iff     | {'Iff':[],'Then':[{'KV':{'Verb':'set','Key':'a'}}]}
          PUT    | txn | Else    | {'Else':[{'KV':{'Verb':'sett','Key':'a'}}]}
          PUT    | txn | node ID | [{'Node':{'Verb':'set','Node':{'Node':'n','ID':'x'}}}]
          """)
  void refusesMalformedInputAndChangesNothing(
      String method, String target, String named, String body) {
    set("a", "1");
    Object before = api.store.snapshot().version(KvTable.TABLE);
    Answer answer =
        api.send(RunningApi.MANAGEMENT, method, "/v1/" + target, body.replace('\'', '"'));
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.text()).contains(named);
    assertThat(api.store.snapshot().version(KvTable.TABLE)).isSameAs(before);
  }

  @Test
  void reportsTheTtlOnlyOnRequest() {
    JsonNode written =
        json(
            put(
                "/v1/txn?details",
                "[{'KV':{'Verb':'set','Key':'a','TTL':'1h'}},{'KV':{'Verb':'renew','Key':'a','TTL':'2h'}}]"));
    assertThat(written.findValuesAsString("ExpiresIn")).containsExactly("1h0m0s", "2h0m0s");
    assertThat(get("/v1/kv/a").text()).doesNotContain("TTL");
    assertThat(json(put("/v1/kv/a?cas=0&ttl=3h", "")).asBoolean()).isFalse();
    assertThat(json(get("/v1/kv/?recurse&details")).at("/0/TTL").asString()).isEqualTo("2h0m0s");
    put("/v1/kv/a", "");
    assertThat(json(put("/v1/kv-renew/a", "")).asBoolean()).isFalse();
  }

  @Test
  void recordsWhoWroteEachVersion() {
    String accessor = json(getLimited("/v1/acl/token/self")).path("AccessorID").asString();
    api.send(limited, "PUT", "/v1/txn", "[{\"KV\":{\"Verb\":\"set\",\"Key\":\"p/c\"}}]");
    long created = api.index();
    api.send(limited, "DELETE", "/v1/kv/p/c", "");
    api.send(limited, "PUT", "/v1/kv-rollback/p/c?at=" + created, "");
    api.send(limited, "PUT", "/v1/kv/p/c?ttl=1ms", "v");
    Await.until(() -> get("/v1/kv/p/c").status() == 404);
    JsonNode versions = json(getLimited("/v1/kv-history/p/c"));
    assertThat(versions.findValuesAsString("AccessorID"))
        .containsExactly("", accessor, accessor, accessor, accessor);
    assertThat(versions.findValuesAsString("Deleted"))
        .containsExactly("true", "false", "false", "true", "false");
    assertThat(get("/v1/kv/p/c?at=" + versions.at("/0/Time").asString()).status()).isEqualTo(404);
    assertThat(get("/v1/kv/p/c?at=1").status()).isEqualTo(410);
    configure(HistoryRetention.OFF);
    assertThat(get("/v1/kv-history/p/c").text()).contains("History is disabled");
  }

  @SeededTest(runs = 3)
  void listsTheLatestReadableChangesOfAPrefix(Gen gen) {
    reset();
    List<String> keys = List.of("p/a", "p/a/b", "p/b", "p/c", "p/c/d", "q");
    Set<String> existing = new HashSet<>();
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      String key = gen.oneOf(keys);
      String change = existing.add(key) ? "created" : gen.oneOf(List.of("updated", "deleted"));
      if (change.equals("deleted")) {
        existing.remove(key);
        api.send(RunningApi.MANAGEMENT, "DELETE", "/v1/kv/" + key, "");
      } else {
        put("/v1/kv/" + key + "?flags=" + i, "");
      }
      if (key.matches("p/a|p/c.*")) {
        expected.addFirst(key + " " + change + " " + (change.equals("deleted") ? "" : i));
      }
    }
    for (int limit : List.of(1, 7, 100)) {
      assertThat(json(getLimited("/v1/kv-history/p/?recurse&limit=" + limit)))
          .map(it ->
              it.path("Key").asString()
                  + " "
                  + it.path("Change").asString()
                  + " "
                  + it.at("/KV/Flags").asString())
          .isEqualTo(expected.stream().limit(limit).toList());
    }
    assertThat(getLimited("/v1/kv-history/p/b?recurse").status()).isEqualTo(404);
  }

  @Test
  void anAgeCountsBackFromNow() {
    set("a", "old");
    assertThat(get("/v1/kv/a?raw&at=0s").text()).isEqualTo("old");
    assertThat(get("/v1/kv/a?at=5m").status()).isEqualTo(404);
    assertThat(get("/v1/kv/?keys&at=1h30m").text()).doesNotContain("\"a\"");
    assertThat(get("/v1/kv/a?at=1000000h").status()).isEqualTo(410);
    for (String invalid : List.of("-5m", "2d", "m", "99999999999h")) {
      assertThat(get("/v1/kv/a?at=" + invalid).text()).contains("an age such as 5m");
    }
    assertThat(json(put("/v1/kv-rollback/a?at=5m", "")).path("Deleted").asInt()).isEqualTo(1);
  }

  @Test
  void executesOneBranchAtomically() {
    String body =
        """
        {'If':   [{'KV':{'Verb':'check-not-exists','Key':'a'}}],
         'Then': [{'KV':{'Verb':'set','Key':'a'}}],
         'Else': [{'KV':{'Verb':'delete','Key':'a'}}, {'KV':{'Verb':'get','Key':'b'}}]}
        """;
    assertThat(json(put("/v1/txn", body)).path("Succeeded").asString()).isEqualTo("true");
    Answer failed = put("/v1/txn", body);
    assertThat(failed.status()).isEqualTo(409);
    assertThat(failed.text()).contains("\"OpIndex\": 3");
    set("b", "");
    assertThat(json(put("/v1/txn", body)).path("Succeeded").asString()).isEqualTo("false");
    assertThat(keys(get("/v1/kv/?keys"))).containsExactly("b");
  }

  @Test
  void refusesTheFencingNumberOfAnEarlierAcquisition() {
    String session = json(put("/v1/session/create", "")).path("ID").asString();
    String acquire = "/v1/kv/lock?details&acquire=" + session;
    String fence = put(acquire, "1").header("X-Consul-Fence");
    String check = "[{'KV':{'Verb':'check-lock','Key':'lock','Index':" + fence + "}}]";
    put("/v1/kv/lock", "a plain write");
    assertThat(json(put("/v1/txn?details", check)).at("/Results/0/KV/Fence").asString())
        .isEqualTo(fence);
    put("/v1/kv/lock?release=" + session, "");
    String next = put(acquire, "1").header("X-Consul-Fence");
    assertThat(put("/v1/txn", check).text()).contains("current fence " + next + " != " + fence);
  }
}

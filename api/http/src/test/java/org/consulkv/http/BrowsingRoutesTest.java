package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.state.kv.KvTable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BrowsingRoutesTest {
  private final RunningApi api = RunningApi.secured();

  @BeforeAll
  void fill() throws IOException {
    for (String key :
        List.of("a/", "a/b", "a/b/1", "a/b/2", "a/b0", "a/hidden/1", "a/%C3%84", "b")) {
      put("/v1/kv/" + key, key.endsWith("/") ? "" : "Value of " + key);
    }
    for (String name : List.of("web", "db")) {
      put(
          "/v1/catalog/register",
          """
          {"Node": "N", "Address": "::1", "Service": {"Service": "NAME"},
           "Check": {"Name": "NAME", "ServiceID": "NAME", "Status": "warning", "Output": "NAME is slow"}}
          """
              .replace("NAME", name));
    }
  }

  @AfterAll
  void close() {
    api.close();
  }

  private void put(String path, String body) throws IOException {
    try (RawClient client = api.client()) {
      assertThat(
              client
                  .put(
                      path + (path.contains("?") ? "&" : "?") + "token=" + RunningApi.MANAGEMENT,
                      body)
                  .answer()
                  .status())
          .isEqualTo(200);
    }
  }

  private static Answer get(RunningApi from, String token, String target) throws IOException {
    try (RawClient client = from.client()) {
      return client.get("/v1/internal/ui/" + target + "&token=" + token).answer();
    }
  }

  private JsonNode json(String token, String target) throws IOException {
    return new ObjectMapper().readTree(get(api, token, target).text());
  }

  @ParameterizedTest
  @CsvSource({
    "folder?prefix=, a/ b",
    "folder?prefix=a/, a/b a/b/ a/b0 a/hidden/ a/Ä",
    "folder?prefix=a/&offset=3, a/hidden/ a/Ä",
    "folder?prefix=a/&offset=999999999999999999, ''",
    "folder?prefix=missing/, ''",
    "folder?prefix=a/&search=1, a/b/1 a/hidden/1",
    "folder?prefix=a/&search=%C3%A4, a/Ä",
    "folder?prefix=a/b/&search=VALUE, ''",
    "folder?prefix=a/b/&search=VALUE&values, a/b/1 a/b/2",
    "entries?prefix=a/b, a/b a/b/1 a/b/2 a/b0",
    "entries?prefix=a/b&after=a/b/1, a/b/2 a/b0"
  })
  void listsKeys(String target, String keys) throws IOException {
    assertThat(String.join(" ", json(RunningApi.MANAGEMENT, target).findValuesAsString("Key")))
        .isEqualTo(keys);
  }

  @ParameterizedTest
  @CsvSource({"''", "-1", "x", "99999999999999999999"})
  void refusesAnInvalidOffset(String offset) throws IOException {
    Answer answer = get(api, RunningApi.MANAGEMENT, "folder?offset=" + offset);
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.text()).contains("offset");
  }

  @Test
  void showsOnlyTheStartOfEachValueAndItsLastChange() throws IOException {
    put("/v1/kv/b/long", "x".repeat(400_000));
    try {
      JsonNode row = json(RunningApi.MANAGEMENT, "folder?prefix=b/").path("Rows").path(0);
      assertThat(row.path("Preview").asString()).isEqualTo("x".repeat(100) + "…");
      assertThat(row.path("Last").path("Index").asLong())
          .isEqualTo(api.store.snapshot().lastIndex(KvTable.TABLE));
    } finally {
      put("/v1/txn", "[{\"KV\": {\"Verb\": \"delete\", \"Key\": \"b/long\"}}]");
    }
  }

  @Test
  void limitsTheLengthOfASearch() throws IOException {
    String longest = "folder?values&search=" + "a".repeat(256);
    assertThat(get(api, RunningApi.MANAGEMENT, longest).status()).isEqualTo(200);
    assertThat(get(api, RunningApi.MANAGEMENT, longest + "a").status()).isEqualTo(400);
  }

  @Test
  void neitherListsNorCountsNorSearchesKeysThatTheCallerMayNotRead() throws IOException {
    String token = api.token("key \"a/b/2\" { policy = \"read\" }");
    assertThat(json(token, "folder?prefix=a/").findValuesAsString("Key")).containsExactly("a/b/");
    assertThat(json(token, "folder?search=value&values").path("Total").asInt()).isEqualTo(1);
    assertThat(json(token, "entries?prefix=").findValuesAsString("Key")).containsExactly("a/b/2");
    assertThat(json(token, "entries?index=1").findValuesAsString("Key")).containsExactly("a/b/2");
  }

  @Test
  void showsTheChecksOfKeysOnlyAsFarAsTheCallerMaySeeThem() throws IOException {
    put("/v1/kv/a/b/bound", "");
    put("/v1/kv-renew/a/b/bound?ttl=1h", "");
    put("/v1/kv-health/a/b/bound", "{\"Checks\": [{\"Node\": \"N\", \"CheckID\": \"db\"}]}");
    try {
      JsonNode all = json(RunningApi.MANAGEMENT, "folder?failing");
      assertThat(all.findValuesAsString("Key")).containsExactly("a/b/bound");
      assertThat(all.findValuesAsString("TTL")).containsExactly("1h0m0s");
      assertThat(all.findValuesAsString("Cause")).containsExactly("db is slow");
      assertThat(json(RunningApi.MANAGEMENT, "entries?prefix=").findValuesAsString("CheckID"))
          .containsExactly("db");

      String token = api.token("key_prefix \"\" { policy = \"read\" }");
      JsonNode folder = json(token, "folder?prefix=a/b/");
      assertThat(folder.findValuesAsString("Status")).containsExactly("warning");
      assertThat(folder.findValuesAsString("Cause")).isEmpty();
      JsonNode entries = json(token, "entries?prefix=");
      assertThat(entries.findValuesAsString("CheckID")).isEmpty();
      assertThat(entries.findValuesAsString("Filtered")).containsExactly("true");
    } finally {
      put("/v1/txn", "[{\"KV\": {\"Verb\": \"delete\", \"Key\": \"a/b/bound\"}}]");
    }
  }

  @Test
  void saysThatAFolderExistsOnlyIfTheCallerMayReadAKeyInIt() throws IOException {
    String token = api.token("key \"a/\" { policy = \"read\" }");
    assertThat(json(token, "folder?prefix=a/").path("Exists").asBoolean()).isTrue();
    assertThat(json(token, "folder?prefix=a/b/").path("Exists").asBoolean()).isFalse();
  }

  @Test
  void requiresTheListPermissionIfItIsEnabled() throws IOException {
    try (RunningApi strict = RunningApi.secured("acl { enable_key_list_policy = true }")) {
      String token =
          strict.token(
              "key_prefix \"\" { policy = \"read\" } key_prefix \"a/\" { policy = \"list\" }");
      assertThat(get(strict, token, "folder?prefix=a/").status()).isEqualTo(200);
      assertThat(get(strict, token, "folder?prefix=b/").status()).isEqualTo(403);
      assertThat(get(strict, token, "entries?prefix=b/").status()).isEqualTo(403);
    }
  }

  @Test
  void summarizesOnlyServicesAndNodesThatTheCallerMayRead() throws IOException {
    String web = "service \"web\" { policy = \"read\" }";
    JsonNode health = json(api.token(web + " node \"N\" { policy = \"read\" }"), "health?stale");
    assertThat(health.path("Services").findValuesAsString("Warning")).containsExactly("1");
    assertThat(health.path("Nodes").findValues("Instances"))
        .map(JsonNode::toString)
        .containsExactly("{\"Passing\":0,\"Warning\":1,\"Critical\":0,\"Maintenance\":0}");
    assertThat(health.path("Failures").findValuesAsString("Output")).containsExactly("web is slow");
    assertThat(json(api.token(web), "health?stale").findValuesAsString("Name")).isEmpty();
  }
}

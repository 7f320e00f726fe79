package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.io.IOException;
import java.util.List;
import org.consulkv.http.listener.RawClient;
import org.consulkv.server.engine.settings.AclSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Only callers that may write a check see the secrets in its definition and output.
class CheckSecretsTest {
  private static final String READ_ALL =
      "node_prefix \"\" { policy = \"read\" } service_prefix \"\" { policy = \"read\" } ";

  private static final String REGISTRATION =
      """
      {"Node":"n","Address":"10.0.0.1","Service":{"Service":"web"},"Checks":[
       {"CheckID":"external","Name":"c","ServiceID":"web","Status":"warning","Definition":{
        "HTTP":"https://u:secret@h/ready?key=secret","Header":{"X-Key":["secret"]},
        "Body":"secret","ScriptArgs":["probe","secret"]}},
       {"CheckID":"reported","Name":"c","ServiceID":"web","Status":"warning",
        "Output":"HTTP GET http://h/ready?key=secret: 429 Output: too often: key=secret"}]}
      """;

  private final RunningApi api = RunningApi.secured();

  @BeforeEach
  void register() {
    assertThat(api.send(MANAGEMENT, "PUT", "/v1/catalog/register", REGISTRATION).status())
        .isEqualTo(200);
  }

  @AfterEach
  void close() {
    api.close();
  }

  private String get(String token, String path) {
    return api.send(token, "GET", path, "").text();
  }

  private List<String> readers() {
    return List.of(
        api.token(READ_ALL),
        api.token(READ_ALL + "service \"db\" { policy = \"write\" }"),
        api.token("node \"n\" { policy = \"read\" } service \"web\" { policy = \"read\" }"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "health/service/web",
        "health/service/web?cached",
        "health/service/web?cached&near=n",
        "health/service/web?details",
        "health/node/n",
        "health/checks/web?details",
        "health/state/any",
        "internal/ui/node/n",
        "internal/ui/nodes"
      })
  void showsThemOnlyToWriters(String path) {
    String ofNode = api.token(READ_ALL + "node \"n\" { policy = \"write\" }");
    String ofService = api.token(READ_ALL + "service \"web\" { policy = \"write\" }");
    for (String writer : List.of(MANAGEMENT, ofNode, ofService)) {
      assertThat(get(writer, "/v1/" + path))
          .contains("u:secret@h/ready?key=secret", "X-Key", "ready?key=secret: 429");
    }
    for (String reader : readers()) {
      assertThat(get(reader, "/v1/" + path))
          .contains("https://h/ready?...", "http://h/ready?...: 429")
          .doesNotContain("secret");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "health/state/any?filter=",
        "health/service/web?filter=Checks.",
        "internal/ui/nodes?filter=Checks.",
        "internal/ui/services?filter=Checks."
      })
  void aFilterConfirmsNoGuess(String path) {
    for (String reader : readers()) {
      assertThat(get(reader, "/v1/" + path + "Output%20contains%20ready")).contains("web");
      assertThat(get(reader, "/v1/" + path + "Output%20contains%20secret").strip()).isEqualTo("[]");
    }
  }

  /// The history and the activity log keep only both ends of a long output.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP GET http://h/ready?pad=LONG&key=secret: 503 down",
        "HTTP GET http://u:secretLONGsecret@h/ready: 503 down",
        "LONG Get 'http://h/ready?key=LONGsecret': 503 down",
        "HTTP GET http://h/ready?key=LONGsecret: 403 Output: LONGsecret 503 down"
      })
  void aShortenedOutputKeepsNoPartOfThem(String output) {
    String failed =
        REGISTRATION
            .replace("warning", "critical")
            .replaceFirst("HTTP GET [^\"]*", output.replace("LONG", "x".repeat(300)));
    assertThat(api.send(MANAGEMENT, "PUT", "/v1/catalog/register", failed).status()).isEqualTo(200);

    String reader = api.token(READ_ALL);
    for (String path : List.of("/v1/health/checks/web?details", "/v1/activity")) {
      assertThat(get(reader, path)).contains(" ... ", "503 down").doesNotContain("secret");
    }
  }

  @Test
  void aTransactionOmitsThem() {
    String read =
        "[{\"Check\":{\"Verb\":\"get\",\"Check\":{\"Node\":\"n\",\"CheckID\":\"external\"}}}]";
    assertThat(api.send(MANAGEMENT, "PUT", "/v1/txn", read).text()).contains("secret");
    for (String reader : readers()) {
      assertThat(api.send(reader, "PUT", "/v1/txn", read).text())
          .contains("ready?...")
          .doesNotContain("secret");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", MANAGEMENT})
  void aPreparedQueryOmitsThemWhateverItsToken(String token) {
    String query = "{\"Name\":\"q\",\"Token\":\"" + token + "\",\"Service\":{\"Service\":\"web\"}}";
    assertThat(api.send(MANAGEMENT, "POST", "/v1/query", query).status()).isEqualTo(200);
    assertThat(get(api.token(READ_ALL), "/v1/query/q/execute"))
        .contains("ready?...")
        .doesNotContain("secret");
  }

  @Test
  void theCacheOfAClientAgentKeepsCallersApart() throws IOException {
    var acl = new AclSettings(true, false, "dc1", MANAGEMENT);
    try (var cluster = new ForwardingCluster(acl, "acl { enabled = true }");
        RawClient client = cluster.toClientAgent()) {
      String asAdmin = "?token=" + MANAGEMENT;
      client.put("/v1/catalog/register" + asAdmin, REGISTRATION).answer();
      String rules = READ_ALL.replace("\"", "\\\"");
      client
          .put("/v1/acl/policy" + asAdmin, "{\"Name\":\"r\",\"Rules\":\"" + rules + "\"}")
          .answer();
      String reader = "5f423562-aca1-53c3-e121-cb0eb2ea1cd3";
      String token = "{\"SecretID\":\"" + reader + "\",\"Policies\":[{\"Name\":\"r\"}]}";
      assertThat(client.put("/v1/acl/token" + asAdmin, token).answer().status()).isEqualTo(200);

      String path = "/v1/health/service/web?cached&token=";
      for (int i = 0; i < 2; i++) {
        assertThat(client.get(path + MANAGEMENT).answer().text()).contains("secret");
        assertThat(client.get(path + reader).answer().text())
            .contains("ready?...")
            .doesNotContain("secret");
      }
    }
  }
}

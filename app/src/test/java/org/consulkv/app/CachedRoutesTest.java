package org.consulkv.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every cacheable route of a client agent, with a server and after it has stopped.
@Timeout(120)
@ProcessTier
class CachedRoutesTest {
  private static final String ACL =
      """
      acl { enabled = true default_policy = "deny"
        tokens { initial_management = "root" agent = "root" default = "root" } }
      """;
  private static final List<String> ROUTES =
      List.of(
          "/v1/catalog/datacenters?",
          "/v1/catalog/services?",
          "/v1/catalog/services?filter=ServicePort==1&",
          "/v1/catalog/service/web?",
          "/v1/catalog/connect/web?",
          "/v1/health/service/web?near=_agent&passing&",
          "/v1/health/connect/web?filter=Service.Port==2&",
          "/v1/health/ingress/web?",
          "/v1/query/all/execute?limit=1&",
          "/v1/connect/intentions/match?by=destination&name=web&",
          "/v1/discovery-chain/web?");
  private static final String READER = "11111111-1111-1111-1111-11111111111a";

  @TempDir Path folder;

  private static TestAgent server() throws IOException {
    var server = new TestAgent(ACL);
    Await.until(() -> server.put("/v1/kv/app/a", "secret").equals("200 true"));
    for (String service :
        List.of(
            "\"Service\":\"web\",\"Port\":1",
            "\"Service\":\"proxy\",\"Port\":2,\"Kind\":\"connect-proxy\",\"Proxy\":{\"DestinationServiceName\":\"web\"}")) {
      String body = "{\"Node\":\"n1\",\"Address\":\"10.0.0.1\",\"Service\":{" + service + "}}";
      assertThat(server.put("/v1/catalog/register", body)).isEqualTo("200 true");
    }
    server.answer("POST", "/v1/query", "{\"Name\":\"all\",\"Service\":{\"Service\":\"web\"}}");
    server.put("/v1/connect/intentions/exact?source=api&destination=web", "{\"Action\":\"allow\"}");
    return server;
  }

  private TestAgent client(TestAgent server) throws IOException {
    return new TestAgent(
        false,
        """
        node_name = "client" bind_addr = "127.0.0.1" data_dir = "%s" retry_join = ["127.0.0.1:%d"]
        performance { rpc_hold_timeout = "100ms" } last_known { key_prefixes = ["app/"] } %s
        """
            .formatted(folder, server.lanPort, ACL));
  }

  private static void awaitServer(TestAgent client) {
    Await.until(() -> client.get("/v1/kv/app/a?raw").equals("200 secret"));
  }

  private static void stop(TestAgent server, TestAgent client) throws IOException {
    server.stop();
    Await.until(() -> client.get("/v1/kv/app/a").startsWith("500"));
  }

  /// A development server indents its JSON, and an executed query states its consistency mode.
  private static List<String> readAll(TestAgent agent, String mode) {
    return ROUTES.stream()
        .map(route -> agent.get(route + mode).replaceAll("\\s|\"ConsistencyLevel\": *\"\\w+\"", ""))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"cached", "stale"})
  void answersAsTheServerDoesAlsoInAnOutageAndAfterARestart(String mode) throws Exception {
    try (TestAgent server = server()) {
      List<String> expected;
      try (TestAgent client = client(server)) {
        awaitServer(client);
        var _ = readAll(client, mode);
        expected = readAll(server, mode);

        assertThat(expected).allMatch(answer -> answer.startsWith("200"));
        assertThat(readAll(client, mode)).containsExactlyElementsOf(expected);
        stop(server, client);
        assertThat(readAll(client, mode)).containsExactlyElementsOf(expected);
      }
      try (TestAgent restarted = client(server)) {
        assertThat(readAll(restarted, mode)).containsExactlyElementsOf(expected);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/kv/app/b?", "/v1/kv/app/b?index=1&wait=1ms&", "/v1/agent/members?"})
  void aDeletedTokenGetsNoLastKnownAnswerAfterAnyDenial(String denied) throws Exception {
    try (TestAgent server = server();
        TestAgent client = client(server)) {
      createReader(server);
      awaitServer(client);
      List<String> reads =
          List.of(
              "/v1/kv/app/a?stale&token=" + READER, "/v1/kv/app/a?stale&details&token=" + READER);
      assertThat(reads).allMatch(read -> client.get(read).startsWith("200"));

      deleteReader(server);
      assertThat(client.get(denied + "token=" + READER)).startsWith("403");
      Await.until(() -> client.agent.views().size() == 0);
      stop(server, client);

      assertThat(reads).allMatch(read -> client.get(read).startsWith("500"));
    }
  }

  @Test
  void aDenialAlsoEndsTheViewsThatWereSavedBeforeARestart() throws Exception {
    String read = "/v1/catalog/services?stale&token=" + READER;
    try (TestAgent server = server()) {
      createReader(server);
      try (TestAgent client = client(server)) {
        awaitServer(client);
        assertThat(client.get(read)).startsWith("200");
      }
      deleteReader(server);
      try (TestAgent restarted = client(server)) {
        awaitServer(restarted);
        assertThat(restarted.agent.views().size()).isOne();

        assertThat(restarted.get("/v1/kv/app/a?token=" + READER)).startsWith("403");

        Await.until(() -> restarted.agent.views().size() == 0);
      }
    }
  }

  @Test
  void aPurgeReachesTheFileOfAnAgentThatGetsNoRequest() throws Exception {
    Path file = folder.resolve("last-known");
    try (TestAgent server = server()) {
      try (TestAgent client = client(server)) {
        awaitServer(client);
        assertThat(client.get("/v1/kv/app/a?stale&raw")).isEqualTo("200 secret");
      }
      try (TestAgent _ = client(server)) {
        assertThat(file).content(ISO_8859_1).contains("secret");

        server.answer("DELETE", "/v1/kv/app/a", "");
        assertThat(server.put("/v1/kv-purge/app/a", "")).startsWith("200");

        Await.until(() -> !contentOf(file.toFile(), ISO_8859_1).contains("secret"));
      }
    }
  }

  private static void createReader(TestAgent server) {
    server.put(
        "/v1/acl/policy",
        "{\"Name\":\"read\",\"Rules\":\"key_prefix \\\"\\\" { policy = \\\"read\\\" }\"}");
    server.put(
        "/v1/acl/token",
        "{\"AccessorID\":\"%s\",\"SecretID\":\"%s\",\"Policies\":[{\"Name\":\"read\"}]}"
            .formatted(READER.replace('a', 'b'), READER));
  }

  private static void deleteReader(TestAgent server) {
    server.answer("DELETE", "/v1/acl/token/" + READER.replace('a', 'b'), "");
  }

  @Test
  void appliesTheConditionsOfEachRequestToALocalInstanceThatWarns() throws Exception {
    try (TestAgent server = server();
        TestAgent client = client(server)) {
      for (String query :
          List.of(
              "\"Name\":\"strict\",\"Service\":{\"Service\":\"web\",\"OnlyPassing\":true}",
              "\"Name\":\"ignoring\",\"Service\":{\"Service\":\"web\",\"OnlyPassing\":true,\"IgnoreCheckIDs\":[\"service:web\"]}")) {
        server.answer("POST", "/v1/query", "{" + query + "}");
      }
      awaitServer(client);
      client.put(
          "/v1/agent/service/register",
          """
          {"Name":"web","Address":"10.0.0.2","Connect":{"Native":true},"Check":{"TTL":"1h","Status":"passing"}}\
          """);
      Map<String, Boolean> keepsIt =
          Map.of(
              "/v1/health/service/web?stale&passing=False", true,
              "/v1/health/connect/web?stale&passing=False", true,
              "/v1/health/connect/web?stale&passing", false,
              "/v1/health/service/web?stale&passing&near=_agent", false,
              "/v1/query/all/execute?stale", true,
              "/v1/query/ignoring/execute?stale", true,
              "/v1/query/strict/execute?stale", false);
      keepsIt.keySet().forEach(read -> Await.until(() -> client.get(read).contains("10.0.0.2")));
      stop(server, client);

      client.put("/v1/agent/check/warn/service:web", "");

      keepsIt.forEach((read, isKept) ->
          assertThat(client.get(read))
              .as(read)
              .contains("10.0.0.1")
              .matches(answer -> answer.contains("10.0.0.2") == isKept));
    }
  }
}

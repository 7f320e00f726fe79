package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A client agent whose only server stops.
@Timeout(120)
@ProcessTier
class StaleAnswersTest {
  private static final String ACL =
      """
      acl { enabled = true default_policy = "deny"
        tokens { initial_management = "root" agent = "root" default = "root" } }
      """;
  private static final String STALE = "EDE: 3 (Stale Answer)";
  private static final List<String> NAMES =
      List.of(
          "n1.node.consul",
          "web.service.consul",
          "web.service.consul SRV",
          "all.query.consul",
          "all.query.consul SRV",
          "-x 10.0.0.1");
  private static final List<String> INSTANCE_READS =
      List.of("/v1/health/service/web?stale&passing", "/v1/query/all/execute?stale");

  @TempDir Path folder;

  private static TestAgent server(String settings) throws IOException {
    var server = new TestAgent(settings);
    Await.until(() -> server.put("/v1/kv/config/port", "listed").equals("200 true"));
    server.put("/v1/kv/vault/key", "unlisted");
    server.put(
        "/v1/catalog/register",
        """
        {"Node":"n1","Address":"10.0.0.1","Service":{"Service":"web","Port":1}}\
        """);
    server.answer(
        "POST",
        "/v1/query",
        """
        {"Name":"all","Service":{"Service":"web"}}\
        """);
    return server;
  }

  private TestAgent client(TestAgent server, String settings) throws IOException {
    return new TestAgent(
        false,
        """
        node_name = "client" bind_addr = "127.0.0.1" data_dir = "%s" retry_join = ["127.0.0.1:%d"]
        performance { rpc_hold_timeout = "100ms" } %s %s
        """
            .formatted(folder, server.lanPort, TestAgent.TELEMETRY, settings));
  }

  private static String dig(TestAgent agent, String arguments) {
    String command = "dig @127.0.0.1 -p " + agent.dnsPort + " " + arguments;
    try (var output = new ProcessBuilder(command.split(" ", -1)).start().inputReader(UTF_8)) {
      return output.readAllAsString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void askAll(TestAgent client) {
    NAMES.forEach(name -> Await.until(() -> dig(client, name).contains("ANSWER SECTION")));
    INSTANCE_READS.forEach(path -> assertThat(client.get(path)).contains("10.0.0.1"));
    assertThat(client.get("/v1/kv/config/port?stale&raw")).isEqualTo("200 listed");
    assertThat(client.get("/v1/kv/vault/key?stale&raw")).isEqualTo("200 unlisted");
    assertThat(client.get("/v1/catalog/nodes?stale")).contains("10.0.0.1");
    assertThat(client.get("/v1/query?stale")).startsWith("200");
  }

  private static void stop(TestAgent server, TestAgent client) throws IOException {
    server.stop();
    Await.until(() -> !dig(client, "web.service.consul").contains("\t0\tIN\tA"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void answersDnsAndStaleReadsAlsoAfterARestart(boolean secured) throws Exception {
    String acl = secured ? ACL : "";
    String settings = acl + " last_known { key_prefixes = [\"config/\"] }";
    try (TestAgent server = server(acl)) {
      try (TestAgent client = client(server, settings)) {
        askAll(client);
        stop(server, client);
        assertLastKnown(client);
        assertThat(client.get("/v1/kv/vault/key?stale&raw")).isEqualTo("200 unlisted");
      }
      try (TestAgent restarted = client(server, settings)) {
        assertLastKnown(restarted);
        assertThat(restarted.get("/v1/kv/vault/key?stale&raw")).startsWith("500");
      }
      try (TestAgent off = client(server, acl + " last_known { enabled = false }")) {
        assertThat(dig(off, "n1.node.consul")).contains("SERVFAIL");
        assertThat(dig(off, "web.service.consul")).contains("SERVFAIL");
        assertThat(folder.resolve("last-known")).doesNotExist();
      }
    }
  }

  private static void assertLastKnown(TestAgent client) throws Exception {
    NAMES.forEach(
        name -> assertThat(dig(client, name)).contains(STALE, "\t1\tIN\t", "ANSWER SECTION"));
    assertThat(dig(client, "N1.node.Consul"))
        .containsPattern("N1.node.Consul.\\s+1\\s+IN\\s+A\\s+10.0.0.1");
    assertThat(dig(client, "n2.node.consul")).contains("SERVFAIL");
    assertThat(client.get("/v1/kv/config/port?stale&raw")).isEqualTo("200 listed");
    for (String path :
        List.of(
            "/v1/catalog/service/web?stale",
            "/v1/health/service/web?cached",
            "/v1/query/all/execute?cached",
            INSTANCE_READS.get(0),
            INSTANCE_READS.get(1))) {
      HttpResponse<String> last = get(client, path);
      assertThat(last.body()).contains("10.0.0.1");
      assertThat(last.headers().allValues("Age")).hasSize(1);
      assertThat(last.headers().allValues("X-Consul-KnownLeader")).containsExactly("false");
      assertThat(last.headers().allValues("X-Consul-LastContact")).hasSize(1).doesNotContain("0");
    }
    for (String path :
        List.of(
            "/v1/catalog/service/web",
            "/v1/catalog/service/web?consistent",
            "/v1/catalog/service/web?max_stale=1ms",
            "/v1/catalog/service/web?stale&token=other",
            "/v1/catalog/nodes?stale",
            "/v1/kv/config/port?raw",
            "/v1/query?stale")) {
      assertThat(client.get(path)).as(path).startsWith("500");
    }
    assertThat(client.metric("last_known_answers")).isGreaterThanOrEqualTo(NAMES.size());
  }

  private static HttpResponse<String> get(TestAgent agent, String path) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://127.0.0.1:" + agent.port + path);
      return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }
  }

  @Test
  void answersWithThePassingKeysAlsoAfterARestart() throws IOException {
    String settings = "last_known { key_prefixes = [\"config/\"] }";
    List<String> reads =
        List.of(
            "/v1/kv/config/?recurse&passing&stale",
            "/v1/kv/config/?keys&passing&cached",
            "/v1/kv/config/port?passing&stale");
    try (TestAgent server = server("")) {
      assertThat(server.put("/v1/kv/config/failing?check=n1/missing", "")).isEqualTo("200 true");
      try (TestAgent client = client(server, settings)) {
        reads.forEach(path -> Await.until(() -> client.get(path).startsWith("200")));
        server.stop();

        assertThat(reads)
            .map(client::get)
            .allMatch(body -> body.contains("config/port") && !body.contains("failing"));
      }
      try (TestAgent restarted = client(server, settings)) {
        assertThat(reads)
            .map(restarted::get)
            .allMatch(body -> body.contains("config/port") && !body.contains("failing"));
        assertThat(restarted.get("/v1/kv/config/?recurse&passing")).startsWith("500");
      }
    }
  }

  @Test
  void leavesOutALocalInstanceThatFailsOrWasDeregistered() throws Exception {
    try (TestAgent server = server("")) {
      try (TestAgent client = client(server, "")) {
        client.put(
            "/v1/agent/service/register",
            """
            {"Name":"web","Address":"10.0.0.2","Port":2,"Check":{"TTL":"1h","Status":"passing"}}\
            """);
        Await.until(() -> client.get(INSTANCE_READS.getFirst()).contains("10.0.0.2"));
        askAll(client);
        stop(server, client);
        assertLocalInstance(client, true);
        client.put("/v1/agent/check/fail/service:web", "");
        assertLocalInstance(client, false);
        client.put("/v1/agent/check/pass/service:web", "");
        assertLocalInstance(client, true);
      }
      // The check starts as critical, but has not failed.
      try (Stream<Path> heartbeats = Files.list(folder.resolve("checks/state"))) {
        for (Path file : heartbeats.toList()) {
          Files.delete(file);
        }
      }
      try (TestAgent restarted = client(server, "")) {
        assertThat(restarted.get("/v1/agent/checks")).contains("critical");
        assertLocalInstance(restarted, true);
        restarted.put("/v1/agent/service/deregister/web", "");
        assertLocalInstance(restarted, false);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, true"})
  void appliesTheRuleOfAPreparedQueryToALocalInstance(boolean ofQuery, boolean ofAgent)
      throws Exception {
    try (TestAgent server = server("");
        TestAgent client = client(server, "dns_config { only_passing = " + ofAgent + " }")) {
      server.answer(
          "POST",
          "/v1/query",
          """
          {"Name":"near","Service":{"Service":"web","OnlyPassing":%s,"Near":"_ip"}}\
          """
              .formatted(ofQuery));
      client.put(
          "/v1/agent/service/register",
          """
          {"Name":"web","Address":"10.0.0.2","Port":2,"Check":{"TTL":"1h","Status":"passing"}}\
          """);
      Await.until(() -> dig(client, "near.query.consul").contains("10.0.0.2"));
      server.stop();
      client.put("/v1/agent/check/warn/service:web", "");

      // Another client, and another transport.
      String answer = dig(client, "near.query.consul +tcp +subnet=10.9.9.9");
      assertThat(answer).contains(STALE, "10.0.0.1");
      assertThat(answer.contains("10.0.0.2")).as(answer).isEqualTo(!ofQuery);
    }
  }

  @Test
  void aNameInAnUnknownDatacenterDoesNotExist() throws Exception {
    try (TestAgent server = server("");
        TestAgent client = client(server, "")) {
      Await.until(() -> dig(client, "n1.node.consul").contains("ANSWER SECTION"));
      for (String name : List.of("n1.node.dc9.consul", "web.service.dc9.consul")) {
        assertThat(dig(client, name)).contains("NXDOMAIN", "SOA");
      }
    }
  }

  private static void assertLocalInstance(TestAgent client, boolean present) {
    Stream.concat(
            NAMES.subList(1, 5).stream().map(name -> dig(client, name)),
            INSTANCE_READS.stream().map(client::get))
        .forEach(answer -> assertThat(answer.contains("10.0.0.2")).as(answer).isEqualTo(present));
    assertThat(dig(client, "all.query.consul")).contains("10.0.0.1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "dns_config { allow_stale = false }",
        "dns_config { max_stale = \"1ms\" }",
        "dns_config { cache_max_age = \"1ms\" }",
        "last_known { max_age = \"1ms\" }",
        "acl { down_policy = \"deny\" token_ttl = \"1ms\" }"
      })
  void stricterSettingsWin(String settings) throws Exception {
    try (TestAgent server = server(ACL);
        TestAgent client = client(server, ACL + settings)) {
      askAll(client);
      stop(server, client);
      NAMES.forEach(name -> assertThat(dig(client, name)).contains("SERVFAIL"));
    }
  }
}

package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/// Registers unusual names and tags with a client agent.
@Timeout(120)
@ProcessTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UnusualRegistrationsTest {
  private static final String REGISTER = "/v1/agent/service/register";
  static final List<String> NAMES =
      List.of(
          "probe_https://shop.example/ping",
          "/lead",
          "a\u00a0b",
          "a\u200bb",
          "a/../b",
          "..",
          "a?%#/");

  private TestAgent server;
  private TestCluster cluster;
  private TestAgent client;

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    server = new TestAgent("");
    cluster = new TestCluster(folder);
    client = cluster.start("c1", "retry_join = [\"127.0.0.1:" + server.lanPort + "\"]");
    client.awaitRegistered();
  }

  @AfterAll
  void stop() throws IOException {
    cluster.close();
    server.close();
  }

  @ParameterizedTest
  @FieldSource("NAMES")
  void commandsFindAndRemoveAService(String name) {
    assertThat(client.put(REGISTER, "{\"Name\":\"" + name + "\",\"Port\":4711}")).isEqualTo("200 ");
    Await.until(() -> client.get("/v1/catalog/node/c1").contains("4711"));
    assertThat(client.consul("catalog", "service", name)).contains("4711");
    assertThat(client.consul("maint", "-enable", "-service=" + name)).startsWith("Service");
    assertThat(client.consul("services", "deregister", "-id=" + name)).startsWith("Deregistered");
    Await.until(() -> !client.get("/v1/catalog/node/c1").contains("4711"));
  }

  /// Most of Consul's clients do not escape slashes.
  @ParameterizedTest
  @FieldSource("NAMES")
  void takesTheIdInThePathOfAWriteLiterally(String id) {
    String path = PercentEncoding.path(id);
    String service =
        "{\"Name\":\"a\",\"ID\":\"%s\",\"Check\":{\"CheckID\":\"%1$s\",\"TTL\":\"1h\"}}"
            .formatted(id);
    assertThat(client.put(REGISTER, service)).isEqualTo("200 ");
    for (String write :
        List.of("check/pass/", "check/fail/", "check/deregister/", "service/deregister/")) {
      assertThat(client.put("/v1/agent/" + write + path, "")).as(write).isEqualTo("200 ");
    }
    assertThat(client.get("/v1/agent/service/" + PercentEncoding.segment(id))).startsWith("404");
  }

  @ParameterizedTest
  @FieldSource("NAMES")
  void findsANodeAndSetsItsMaintenance(String name) {
    String node = "{\"Node\":\"" + name + "\",\"Address\":\"192.0.2.7\"}";
    assertThat(client.put("/v1/catalog/register", node)).isEqualTo("200 true");
    String path = PercentEncoding.segment(name);
    assertThat(client.get("/v1/catalog/node/" + path)).contains("192.0.2.7");
    assertThat(client.put("/v1/catalog/maintenance/" + path + "?enable=true", ""))
        .startsWith("200");
    assertThat(client.get("/v1/health/node/" + path)).contains("_node_maintenance");
  }

  @ParameterizedTest
  @FieldSource("NAMES")
  void commandsFindAndRemoveTheConfigurationEntryOfAService(String name) {
    String entry = "{\"Kind\":\"service-defaults\",\"Name\":\"" + name + "\"}";
    assertThat(client.put("/v1/config", entry)).isEqualTo("200 true");
    assertThat(client.consul("config", "read", "-kind=service-defaults", "-name=" + name))
        .contains("CreateIndex");
    assertThat(client.consul("config", "delete", "-kind=service-defaults", "-name=" + name))
        .contains("deleted");
    assertThat(client.get("/v1/config/service-defaults")).isEqualTo("200 []");
  }

  @Test
  void redirectsAReadWithASlashBeforeTheNameOfAConfigurationEntry() {
    assertThat(client.get("/v1/config/service-defaults//web")).endsWith("/ \"web\"");
  }

  @ParameterizedTest
  @CsvSource({"100, 900", "2000, 8", "16384, 24", "1, 500000"})
  void listsAServiceWithManyOrLongTags(int count, int length) {
    String tags = tags(count, length);
    assertThat(client.put(REGISTER, tagged(tags, 2))).isEqualTo("200 ");
    Await.until(() -> client.get("/v1/health/service/tagged").contains(tags));
    assertThat(client.put("/v1/agent/service/deregister/tagged", "")).isEqualTo("200 ");
  }

  @ParameterizedTest
  @CsvSource({"16385, 8, 0, 16384 tags", "600, 900, 0, 524288 characters", "500, 1000, 40, checks"})
  void refusesTagsThatTheCatalogWouldRefuse(int count, int length, int checks, String reason) {
    assertThat(client.put(REGISTER, tagged(tags(count, length), checks)))
        .startsWith("400 Tags:")
        .contains(reason);
  }

  @Test
  void registersNullTagsAndMetadataAsEmptyText() {
    String service = "{\"Name\":\"nulls\",\"Tags\":[\"x\",null],\"Meta\":{\"a\":null}}";
    assertThat(client.put(REGISTER, service)).isEqualTo("200 ");
    assertThat(client.get("/v1/agent/service/nulls")).contains("[\"x\",\"\"]", "{\"a\":\"\"}");
  }

  private static String tags(int count, int length) {
    return IntStream.range(0, count)
        .mapToObj(i -> "\"" + "t".repeat(length - 5) + (10_000 + i) + "\"")
        .collect(Collectors.joining(",", "[", "]"));
  }

  private static String tagged(String tags, int checks) {
    return "{\"Name\":\"tagged\",\"Tags\":%s,\"Checks\":%s}"
        .formatted(tags, Collections.nCopies(checks, "{\"TTL\":\"1h\"}"));
  }
}

package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.app.ThresholdLookups.dns;
import static org.consulkv.app.ThresholdLookups.events;
import static org.consulkv.app.ThresholdLookups.http;
import static org.consulkv.app.ThresholdLookups.next;
import static org.consulkv.app.ThresholdLookups.nextEvent;
import static org.consulkv.app.ThresholdLookups.stream;
import static org.consulkv.app.ThresholdLookups.summary;
import static org.consulkv.app.ThresholdLookups.until;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `health_thresholds` in every kind of lookup, on a server and through a client agent. The node
/// `nI` has the address `10.0.0.I`, and the tag `tI` on its instances.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
@ProcessTier
class HealthThresholdTest {
  private static final String ALONE = "server = true bootstrap_expect = 1\n";
  private static final String THRESHOLDS =
      """
      health_thresholds {
        services { "t-*" = "50%" }
        key_prefixes { "east/" = "50%" "east/exempt/" = "0%" "inside/" = "50%" "inside/exempt/" = "0%" "stream/" = "50%" }
      }
      """;

  private final TwoDatacenters both =
      new TwoDatacenters(name ->
          switch (name) {
            case "inside" -> "dns_config { use_cache = true }";
            case "east" -> THRESHOLDS + "consul_clients { enabled = true }\n" + TestAgent.TELEMETRY;
            default -> THRESHOLDS;
          });

  HealthThresholdTest() throws IOException {}

  @AfterAll
  void close() throws IOException {
    both.close();
  }

  private static void write(TestAgent server, String path, String body) {
    assertThat(server.put("/v1/" + path, body.replace('\'', '"'))).startsWith("200");
  }

  /// Gives each instance, from the node `n1` on, a check with the name of its service.
  private static void register(TestAgent server, String service, String... statuses) {
    for (int i = 1; i <= statuses.length; i++) {
      write(
          server,
          "catalog/register",
          """
          {'Node':'n%2$d','Address':'10.0.0.%2$d','Service':{'Service':'%1$s','Tags':['t%2$d']},
           'Check':{'Name':'%1$s','ServiceID':'%1$s','Status':'%3$s'}}
          """
              .formatted(service, i, statuses[i - 1]));
    }
  }

  private void register(String service, String... statuses) {
    register(both.east, service, statuses);
  }

  private void maintain(String service, String node) {
    write(
        both.east,
        "catalog/register",
        """
        {'Node':'%2$s','SkipNodeUpdate':true,
         'Check':{'Name':'_service_maintenance:%1$s','ServiceID':'%1$s','Status':'critical'}}
        """
            .formatted(service, node));
  }

  @ParameterizedTest
  @ValueSource(strings = {"east", "inside"})
  void everyLookupOfAServiceFollowsTheVerdictOfAllItsInstances(String at) {
    TestAgent agent = both.agent(at);
    String service = "t-all-" + at;
    String passing = "health/service/" + service + "?passing";
    query(service, "");
    register(service, "passing", "passing", "critical", "critical", "passing");
    maintain(service, "n5");
    assertThat(http(agent, passing)).isEqualTo("1 2");
    assertThat(http(agent, passing + "&cached")).isEqualTo("1 2");
    assertThat(http(agent, passing + "&tag=t3")).isEmpty();
    assertThat(dns(agent, service + ".service")).isEqualTo("1 2");
    assertThat(dns(agent, "t3." + service + ".service")).isEmpty();
    assertThat(http(agent, "query/" + service + "/execute")).isEqualTo("1 2");
    CompletableFuture<String> ofAnotherTag = next(agent, passing + "&tag=t3");

    register(service, "passing", "warning");

    assertThat(ofAnotherTag.join()).isEqualTo("3 below");
    for (String form : List.of("", "&consistent", "&details", "&near=n1")) {
      assertThat(http(agent, passing + form)).as(form).isEqualTo("1 2 3 4 below");
    }
    assertThat(http(agent, passing + "&filter=Node.Node==n1")).isEqualTo("1 below");
    assertThat(http(agent, "health/service/" + service)).isEqualTo("1 2 3 4 5");
    register(service, "passing", "critical");
    assertThat(http(agent, "query/" + service + "/execute")).isEqualTo("1 2 3 4 below");
    assertThat(dns(agent, service + ".query")).isEqualTo("1 2 3 4 below");
    Await.until(() -> http(agent, passing + "&cached").equals("1 2 3 4 below"));
    Await.until(() -> dns(agent, service + ".service").equals("1 2 3 4 below"));
    Await.until(() -> dns(agent, "t3." + service + ".service").equals("3 below"));
    assertThat(agent.consul("watch", "-type=service", "-passingonly=true", "-service=" + service))
        .contains("10.0.0.4", "Hint: Too few checks pass");
    CompletableFuture<String> recovery = next(agent, passing);

    register(service, "passing", "passing");

    assertThat(recovery.join()).isEqualTo("1 2");
    Await.until(() -> dns(agent, service + ".service").equals("1 2"));
  }

  private String execute(TestAgent agent, String name, String service) {
    String query = "{'Name':'%s','Service':{%s}}".formatted(name, service);
    assertThat(both.east.answer("POST", "/v1/query", query.replace('\'', '"'))).startsWith("200");
    return http(agent, "query/" + name + "/execute");
  }

  @Test
  void aPreparedQueryDoesNotCountTheChecksThatItIgnores() {
    register("t-ignore", "passing", "passing", "passing", "critical");
    for (int i = 1; i <= 4; i++) {
      write(
          both.east,
          "catalog/register",
          """
          {'Node':'n%d','SkipNodeUpdate':true,
           'Check':{'Name':'broken','ServiceID':'t-ignore','Status':'critical'}}
          """
              .formatted(i));
    }
    String target = "'Service':'t-ignore'";

    assertThat(execute(both.east, "ignoring", target + ",'IgnoreCheckIDs':['broken']"))
        .isEqualTo("1 2 3");
    assertThat(dns(both.east, "ignoring.query")).isEqualTo("1 2 3");
    assertThat(execute(both.east, "counting", target)).isEqualTo("1 2 3 4 below");
  }

  @ParameterizedTest
  @ValueSource(strings = {"east", "inside"})
  void aLookupThatAcceptsWarningsCountsThem(String at) {
    TestAgent agent = both.agent(at);
    String service = "t-warn-" + at;
    String target = "'Service':'" + service + "'";
    register(service, "warning", "warning", "warning", "critical");

    assertThat(dns(agent, service + ".service")).isEqualTo("1 2 3");
    assertThat(execute(agent, "lenient-" + at, target)).isEqualTo("1 2 3");
    assertThat(execute(agent, "strict-" + at, target + ",'OnlyPassing':true"))
        .isEqualTo("1 2 3 4 below");
  }

  @ParameterizedTest
  @ValueSource(strings = {"east", "inside"})
  void aSelectionWithEnoughPassingInstancesGetsNoFailingOne(String at) throws IOException {
    TestAgent agent = both.agent(at);
    String service = "t-part-" + at;
    register(service, "passing", "passing", "critical", "critical", "critical");
    String path = "health/service/" + service + "?passing&filter=Node.Node!=n5";

    assertThat(http(agent, path)).isEqualTo("1 2 below");
    assertThat(http(agent, path + "&cached")).isEqualTo("1 2 below");
    assertThat(execute(agent, "part-" + at, "'Service':'" + service + "','Tags':['!t5']"))
        .isEqualTo("1 2");
    try (Response stream = stream(agent, path + "&changes")) {
      BufferedReader events = events(stream);
      assertThat(until(events, "\"sync\"")).isEqualTo("1 2");
      register(service, "passing", "critical");
      assertThat(until(events, "\"Last\":true")).isEqualTo("2 3 4");
    }
  }

  private void query(String service, String failover) {
    String query =
        "{'Name':'%1$s','Service':{'Service':'%1$s','Failover':{'Datacenters':[%2$s]}}}"
            .formatted(service, failover);
    assertThat(both.east.answer("POST", "/v1/query", query.replace('\'', '"'))).startsWith("200");
  }

  @Test
  void aServiceWithoutAThresholdBecomesEmpty() {
    register("plain", "critical", "critical");

    assertThat(http(both.east, "health/service/plain?passing")).isEmpty();
    assertThat(dns(both.east, "plain.service")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "t-a, critical critical, passing, 1",
    "t-b, critical critical, critical, 1 2 below",
    "t-c, critical critical, , 1 2 below",
    "t-d, , critical, 1 below"
  })
  void aPreparedQueryPrefersADatacenterThatIsNotBelowItsThreshold(
      String service, @Nullable String here, @Nullable String there, String expected) {
    query(service, "'dc2'");
    register(both.east, service, here == null ? new String[0] : here.split(" "));
    register(both.west, service, there == null ? new String[0] : there.split(" "));

    assertThat(http(both.east, "query/" + service + "/execute")).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void appliesWhereConsulsAgentsLeaveTheFilterToServers(int filter) throws IOException {
    register("t-rpc", "critical", "critical", "critical");
    maintain("t-rpc", "n2");

    String request = "{'ServiceName':'t-rpc','HealthFilterType':" + filter + "}";
    assertThat(
            summary(
                new ConsulCaller(both.east).call("Health.ServiceNodes", request).toString(), false))
        .isEqualTo("1 3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"east", "inside"})
  void aStreamOfResultsReportsAVerdictThatChangesWithoutTheInstances(String at) throws IOException {
    String service = "t-stream-" + at;
    register(service, "passing", "passing", "critical");
    try (Response stream =
        stream(both.agent(at), "health/service/" + service + "?passing&tag=t1")) {
      BufferedReader events = events(stream);
      assertThat(nextEvent(events)).doesNotContain("BelowThreshold");

      register(service, "passing", "critical");

      assertThat(nextEvent(events)).contains("\"BelowThreshold\":true");
    }
  }

  /// Binds the key `kI` to the check of the service on the node `nI`.
  private void bind(String folder, String service, int keys) {
    for (int i = 1; i <= keys; i++) {
      write(both.east, "kv/%s/k%d?check=n%d/%s".formatted(folder, i, i, service), "");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"east", "inside"})
  void everyReadOfPassingKeysFollowsTheVerdictOfTheirPrefix(String at) {
    TestAgent agent = both.agent(at);
    String service = "keys-" + at;
    register(service, "critical", "passing", "passing", "critical", "passing");
    maintain(service, "n5");
    bind(at, service, 5);
    bind(at + "/exempt", service, 1);
    write(both.east, "kv/" + at + "/k9", "");
    assertThat(http(agent, "kv/" + at + "/?recurse&passing")).isEqualTo("2 3 9");
    CompletableFuture<String> oneKey = next(agent, "kv/" + at + "/k4?passing");

    register(service, "critical", "critical");

    assertThat(oneKey.join()).isEqualTo("4 below");
    for (String form : List.of("kv/%s/?recurse", "kv/%s/?keys", "kv-health/%s/?recurse")) {
      assertThat(http(agent, form.formatted(at) + "&passing"))
          .as(form)
          .isEqualTo("1 2 3 4 9 below");
    }
    assertThat(http(agent, "kv/" + at + "/k4?passing&details")).isEqualTo("4 below");
    assertThat(http(agent, "kv/" + at + "/exempt/?recurse&passing")).isEmpty();
    assertThat(agent.consul("kv", "get", "-passing", "-recurse", at))
        .contains("/k4", "Hint: Too few checks pass");

    assertThat(agent.answer("DELETE", "/v1/kv/" + at + "/k1?recurse", "")).startsWith("200");
    assertThat(http(agent, "kv/" + at + "/k4?passing")).isEqualTo("4 below");
    CompletableFuture<String> afterDeletion = next(agent, "kv/" + at + "/k4?passing");
    assertThat(agent.answer("DELETE", "/v1/kv/" + at + "/k2?recurse", "")).startsWith("200");

    assertThat(afterDeletion.join()).isEmpty();
  }

  @Test
  void aStreamOfPassingKeysReportsTheVerdict() throws IOException {
    register("streamed", "passing");
    bind("stream", "streamed", 1);
    String path = "kv/stream/?recurse&passing";
    try (Response stream = stream(both.inside, path)) {
      BufferedReader events = events(stream);
      for (String type : List.of("reset", "put", "sync")) {
        assertThat(nextEvent(events)).contains("\"Type\":\"" + type);
      }

      register("streamed", "critical");

      assertThat(nextEvent(events)).contains("\"threshold\"", "\"BelowThreshold\":true");
      try (Response later = stream(both.inside, path)) {
        BufferedReader first = events(later);
        for (String type : List.of("reset", "put", "threshold", "sync")) {
          assertThat(nextEvent(first)).contains("\"Type\":\"" + type);
        }
      }
      assertThat(both.inside.get("/v1/health/thresholds").replaceAll("\\s", ""))
          .contains(
              "{\"KeyPrefix\":\"stream/\",\"Passing\":0,\"Total\":1,\"ThresholdPercent\":50}");
      assertThat(both.east.metric("health_below_threshold{kind=\"key_prefix\"")).isPositive();
      assertThat(both.inside.consul("health")).contains("failing keys below \"stream/\": 0 of 1");

      maintain("streamed", "n1");

      assertThat(nextEvent(events)).contains("\"BelowThreshold\":false");
      assertThat(nextEvent(events)).contains("\"delete\"");
    }
  }

  @Test
  void listsAndCountsTheServicesBelowTheirThreshold() {
    String metric = "health_below_threshold{kind=\"service\"";
    double before = both.east.metric(metric);
    write(
        both.east,
        "catalog/register",
        "{'Node':'lost','Address':'10.1.0.1','Service':{'Service':'t-lost'}}");
    register("t-half", "critical", "passing");
    CompletableFuture<String> change = next(both.inside, "health/thresholds?wait=5m");

    write(
        both.east,
        "catalog/register",
        "{'Node':'lost','SkipNodeUpdate':true,'Check':{'Name':'up','Status':'warning'}}");

    change.join();
    assertThat(both.inside.get("/v1/health/thresholds").replaceAll("\\s", ""))
        .contains("{\"Service\":\"t-lost\",\"Passing\":0,\"Total\":1,\"ThresholdPercent\":50}")
        .doesNotContain("t-half");
    assertThat(both.east.metric(metric)).isEqualTo(before + 1);
    assertThat(both.inside.consul("health", "t-lost"))
        .contains("failing instances of t-lost: 0 of 1 pass, and the health threshold is 50%");
    assertThat(both.inside.consul("health", "t-half")).doesNotContain("threshold");
  }

  @Test
  void theVerdictIgnoresPermissionsAndIsShownOnlyToReaders() throws IOException {
    try (var server =
            new TestAgent(
                THRESHOLDS
                    + """
                    acl { enabled = true default_policy = "deny" tokens { initial_management = "root" default = "root" } }
                    """);
        var client =
            new TestAgent(
                """
                node_name = "client" server = false retry_join = ["127.0.0.1:%d"] acl { enabled = true }
                """
                    .formatted(server.lanPort))) {
      server.awaitRegistered();
      register(server, "t-acl", "passing", "passing", "critical");
      write(server, "kv/east/k1?check=n3/t-acl", "");
      token(server, 1, "service `t-acl` { policy = `read` } node `n3` { policy = `read` }");
      token(server, 2, "node_prefix `` { policy = `read` }");
      String passing = "health/service/t-acl?passing&stale&token=";
      Await.until(() -> client.get("/v1/kv/none?token=root").startsWith("404"));
      assertThat(http(server, passing + secret(1))).isEmpty();
      CompletableFuture<String> fromView = next(client, passing + secret(1));

      register(server, "t-acl", "critical");

      assertThat(fromView.join()).isEqualTo("3 below");
      assertThat(http(client, passing + secret(2))).isEmpty();
      assertThat(http(server, passing + secret(1))).isEqualTo("3 below");
      assertThat(http(server, passing + secret(2))).isEmpty();
      assertThat(http(server, "kv/east/?recurse&passing&token=" + secret(1))).isEmpty();
      assertThat(server.get("/v1/health/thresholds")).contains("t-acl", "east/");
      assertThat(server.get("/v1/health/thresholds?token=" + secret(1)))
          .contains("t-acl")
          .doesNotContain("east/");
      assertThat(server.get("/v1/health/thresholds?token=" + secret(2))).isEqualTo("200 []");
    }
  }

  @Test
  void aViewFollowsAServerThatRestartsWithAThreshold(@TempDir Path folder) throws IOException {
    try (var cluster = new TestCluster(folder)) {
      TestAgent server = cluster.start("server", ALONE);
      TestAgent client = cluster.start("client", TestCluster.CLIENT);
      Await.until(cluster::allRead);
      register(server, "t-later", "critical");
      String cached = "health/service/t-later?passing&cached";
      assertThat(http(client, cached)).isEmpty();

      cluster.stop(server);
      cluster.start("server", ALONE + THRESHOLDS);

      Await.until(() -> http(client, cached).equals("1 below"));
    }
  }

  @Test
  void withoutServersAnAgentCountsItsOwnResults(@TempDir Path folder) throws IOException {
    try (var cluster = new TestCluster(folder)) {
      TestAgent server = cluster.start("server", ALONE + THRESHOLDS);
      TestAgent client = cluster.start("client", TestCluster.CLIENT);
      Await.until(cluster::allRead);
      write(
          client,
          "agent/service/register",
          "{'Name':'t-own','Address':'10.0.0.1','Check':{'TTL':'1h','Status':'passing'}}");
      String cached = "health/service/t-own?passing&cached";
      Await.until(() -> http(client, cached).equals("1"));
      cluster.stop(server);

      write(client, "agent/check/fail/service:t-own", "");

      Await.until(() -> http(client, cached).equals("1 below"));
    }
  }

  private static String secret(int token) {
    return "00000000-0000-4000-8000-00000000010" + token;
  }

  private static void token(TestAgent server, int token, String rules) {
    write(
        server,
        "acl/policy",
        "{'Name':'p%d','Rules':'%s'}".formatted(token, rules.replace("`", "\\'")));
    write(
        server,
        "acl/token",
        "{'SecretID':'%s','Policies':[{'Name':'p%d'}]}".formatted(secret(token), token));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          services { web = "0.5" }                | write a whole percentage
          services { web = "101%" }               | write a whole percentage
          services { "*web" = "5%" }              | write a name, or its start and then *
          services { web = "5%" WEB = "6%" }      | in two spellings
          key_prefixes { "/a" = "5%" }            | without a leading /
          services { web = "5%" } } server = false limits { | set it on the servers
          """)
  void refusesAnInvalidThreshold(String setting, String advice) {
    assertThatThrownBy(() -> new TestAgent("health_thresholds { " + setting + " }").close())
        .hasMessageContainingAll("health_thresholds.", advice);
  }
}

package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.command.Terminal;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.RealConsul;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Migrates from and to HashiCorp Consul with the commands of `docs/guides/migration.md`.
@ProcessTier
class MigrationTest {
  private static final Path RECORDED = Path.of("../tests/conformance/snapshots");
  private static final String SNAPSHOT = RECORDED.resolve("consul-1.10.12.snap").toString();
  private static final String TOKEN = "11111111-2222-3333-4444-555555555555";
  private static final String ACCESSOR = "aaaaaaaa-2222-3333-4444-555555555555";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Map<String, String> ANSWERS =
      Map.ofEntries(
          Map.entry("acl-auth-methods", "acl/auth-methods"),
          Map.entry("acl-binding-rules", "acl/binding-rules"),
          Map.entry("acl-policies", "acl/policies"),
          Map.entry("acl-roles", "acl/roles"),
          Map.entry("acl-tokens", "acl/tokens"),
          Map.entry("autopilot", "operator/autopilot/configuration"),
          Map.entry("checks", "health/state/any"),
          Map.entry("config-service-defaults", "config/service-defaults"),
          Map.entry("config-service-intentions", "config/service-intentions"),
          Map.entry("coordinates", "coordinate/nodes"),
          Map.entry("kv", "kv/?recurse"),
          Map.entry("nodes", "catalog/nodes"),
          Map.entry("queries", "query"),
          Map.entry("service-db", "catalog/service/db"),
          Map.entry("service-web", "catalog/service/web"),
          Map.entry("services", "catalog/services"),
          Map.entry("sessions", "session/list"));

  /// Paths that list what [#fill] creates.
  private static final List<String> FILLED =
      List.of(
          "kv/?recurse",
          "catalog/node/ext",
          "health/node/ext",
          "config/proxy-defaults",
          "config/service-resolver",
          "config/service-splitter",
          "config/service-router",
          "query",
          "acl/policies",
          "acl/roles",
          "session/list");

  @TempDir private Path folder = Path.of("");

  private static String acl(String token) {
    return "acl { enabled = true, default_policy = \"deny\", tokens { master = \"%s\" } }"
        .formatted(token);
  }

  /// Like Consul, it keeps no history of keys.
  static TestAgent secured(String name, String token) throws IOException {
    var agent =
        new TestAgent(
            "node_name = \"" + name + "\"\nkv_history { enabled = false }\n" + acl(token));
    Await.until(() ->
        agent.get("/v1/acl/tokens?token=" + token).contains("Anonymous")
            && agent.get("/v1/catalog/nodes?token=" + token).contains(name));
    return agent;
  }

  private static String get(Client client, String path) {
    return client.withToken(TOKEN).get("/v1/" + path).send().text();
  }

  private static String send(Client client, String method, String path, String body) {
    return client
        .withToken(TOKEN)
        .request(method, "/v1/" + path)
        .body(body.replace('\'', '"').getBytes(UTF_8))
        .sendOk()
        .text();
  }

  /// Runs the command of the documentation that ends with this text, with this test's files and
  /// addresses.
  private int documented(
      String ending, int from, int port, String token, InputStream in, OutputStream out)
      throws IOException {
    String line =
        Files.readAllLines(Path.of("../docs/guides/migration.md")).stream()
            .filter(text -> text.startsWith("consul ") && text.endsWith(ending))
            .findFirst()
            .orElseThrow();
    List<String> words =
        Stream.of(line.split(" ", -1))
            .skip(1)
            .map(word ->
                word.replace("old.snap", SNAPSHOT)
                    .replace("back.snap", folder.resolve("back.snap").toString())
                    .replace("old:8500", "127.0.0.1:" + from)
                    .replace("new:8500", "127.0.0.1:" + port)
                    .replace("=10s", "=50ms"))
            .toList();
    return Main.cli()
        .run(
            words,
            new Terminal(
                Map.of("CONSUL_HTTP_TOKEN", token, "CONSUL_FROM_TOKEN", TOKEN), in, out, out));
  }

  private String documented(String ending, int from, int port) throws IOException {
    var out = new ByteArrayOutputStream();
    int status = documented(ending, from, port, TOKEN, InputStream.nullInputStream(), out);
    return status + " " + out.toString(UTF_8);
  }

  /// The elements of an answer, without the agent's own node, the recorded token that has expired
  /// since, and the built-in policy that the leader adds to the recorded ones.
  private static List<JsonNode> elements(String answer) {
    JsonNode json = JSON.readTree(answer);
    List<JsonNode> elements = new ArrayList<>();
    (json.isArray() ? json : List.of(json)).forEach(elements::add);
    elements.removeIf(one ->
        one.path("Node").asString("").equals("new-1")
            || one.has("ExpirationTime")
            || one.path("Name").asString().equals("builtin/global-read-only"));
    return elements;
  }

  @Test
  void restoresTheRecordedSnapshotAndAnswersAsConsulDid() throws IOException {
    try (TestAgent agent = secured("new-1", TOKEN)) {
      send(agent.client(), "PUT", "kv/before", "kept");
      assertThat(documented("inspect old.snap", 0, 0))
          .containsPattern("KVS +308 ")
          .containsPattern("Index +346");
      assertThat(documented("-dry-run old.snap", 0, 0))
          .startsWith("0 ")
          .contains("308  keys", "nothing was changed")
          .contains(MigrationGuideTest.sampleReport());
      assertThat(agent.consul("snapshot", "restore", "-token=" + TOKEN, "-dry-run", SNAPSHOT))
          .contains("nothing was changed");
      byte[] whole = Files.readAllBytes(Path.of(SNAPSHOT));
      byte[] truncated = Arrays.copyOf(whole, whole.length / 2);
      whole[whole.length / 2] ^= 1;
      for (byte[] damaged : List.of(truncated, whole)) {
        assertThat(agent.client().withToken(TOKEN).put("/v1/snapshot").body(damaged).send().text())
            .contains("failed to read snapshot file: ");
        assertThat(
                agent.consul(
                    "snapshot",
                    "restore",
                    "-token=" + TOKEN,
                    Files.write(folder.resolve("damaged"), damaged).toString()))
            .startsWith("1 Error restoring snapshot: ");
      }
      assertThat(get(agent.client(), "kv/before?raw")).isEqualTo("kept");

      assertThat(documented("new:8500 old.snap", 0, agent.port))
          .startsWith("0 Imported by")
          .contains("\nRestored snapshot\nWarning: server ");

      for (Map.Entry<String, String> answer : ANSWERS.entrySet()) {
        assertThat(elements(get(agent.client(), answer.getValue())))
            .as(answer.getValue())
            .isNotEmpty()
            .containsExactlyInAnyOrderElementsOf(
                elements(
                    Files.readString(RECORDED.resolve("expected/" + answer.getKey() + ".json"))));
      }
      String app = "?raw&token=33333333-0000-4000-8000-000000000001";
      assertThat(agent.get("/v1/kv/config/flags" + app)).isEqualTo("200 x");
      assertThat(agent.get("/v1/kv/binary" + app)).startsWith("403");
      Map.of(
              "kv/gone?recurse",
              "326",
              "health/service/web",
              "328",
              "kv/missing",
              "333",
              "kv/empty?index=5000&wait=30s",
              "1000346") // the index of the restore
          .forEach((path, index) -> {
            try (Response response = agent.client().withToken(TOKEN).get("/v1/" + path).send()) {
              assertThat(response.header("X-Consul-Index")).as(path).matches(index);
            }
          });
    }
  }

  private static void fill(Client client) {
    send(client, "PUT", "kv/a%7D%22%5C/%C3%BC?flags=18446744073709551615", "1");
    send(
        client,
        "PUT",
        "catalog/register",
        """
        {'Node': 'ext', 'Address': '10.0.0.1', 'Service': {'Kind': 'connect-proxy', 'Service': 'p',
         'Port': 1, 'Proxy': {'DestinationServiceName': 'web', 'Config': {'a': [1, 0.5, {'b': true}]},
          'Expose': {'Paths': [{'Path': '/m', 'ListenerPort': 2, 'LocalPathPort': 3, 'Protocol': 'http'}]},
          'Upstreams': [{'DestinationType': 'service', 'DestinationName': 'db', 'LocalBindPort': 4}]}},
         'Check': {'Name': 'c', 'Status': 'passing',
          'Definition': {'HTTP': 'http://x', 'Header': {'a': ['b']}, 'Interval': '3s'}}}
        """);
    for (String entry :
        List.of(
            "{'Kind': 'proxy-defaults', 'Name': 'global', 'Config': {'protocol': 'http'}}",
            "{'Kind': 'service-resolver', 'Name': 'web', 'ConnectTimeout': '3s', 'Subsets': {'v1':"
                + " {'OnlyPassing': true}}}",
            "{'Kind': 'service-splitter', 'Name': 'web', 'Splits': [{'Weight': 33.3,"
                + " 'ServiceSubset': 'v1'}, {'Weight': 66.7}]}",
            "{'Kind': 'service-router', 'Name': 'web', 'Routes': [{'Match': {'HTTP': {'PathPrefix':"
                + " '/a'}}, 'Destination': {'RetryOnStatusCodes': [503]}}]}")) {
      send(client, "PUT", "config", entry);
    }
    send(client, "POST", "query", "{'Name': 'q', 'Service': {'Service': 'web'}}");
    send(
        client,
        "PUT",
        "acl/policy",
        "{'Name': 'p', 'Rules': 'acl = \\'read\\'', 'Datacenters': ['dc1']}");
    send(client, "PUT", "acl/role", "{'Name': 'r', 'Policies': [{'Name': 'p'}]}");
    for (String behavior : List.of("release", "delete")) {
      String session =
          send(
              client,
              "PUT",
              "session/create",
              "{'Node': 'ext', 'NodeChecks': ['c'], 'Behavior': '" + behavior + "'}");
      send(
          client,
          "PUT",
          "kv/lock/" + behavior + "?acquire=" + JSON.readTree(session).path("ID").asString(),
          "held");
    }
  }

  @Test
  void savesInTheFormatOfConsulAndWarnsAboutOmissions() throws IOException {
    try (TestAgent agent = secured("new-1", TOKEN)) {
      fill(agent.client());
      send(
          agent.client(),
          "PUT",
          "acl/token",
          "{'TemplatedPolicies': [{'TemplateName': 'builtin/dns'}]}");
      send(agent.client(), "PUT", "kv/expiring?ttl=1h", "1");
      List<String> before = FILLED.stream().map(path -> get(agent.client(), path)).toList();

      assertThat(documented("-format=consul back.snap", 0, agent.port)).startsWith("1 ");
      String file = folder.resolve("back.snap").toString();
      assertThat(
              agent.consul("snapshot", "save", "-token=" + TOKEN, "-format=consul", "-force", file))
          .startsWith("Warning")
          .contains("1 templated policies of tokens", "1 TTLs of keys");

      send(agent.client(), "DELETE", "kv/?recurse", "");
      assertThat(documented("old:8500 back.snap", agent.port, 0))
          .startsWith("0 Imported by")
          .doesNotContain("Not imported");
      assertThat(FILLED).map(path -> get(agent.client(), path)).isEqualTo(before);
      assertThat(get(agent.client(), "snapshot?format=etcd")).contains("format must be");
    }
  }

  @Test
  void followsUntilTheOperatorSwitches() throws Exception {
    try (TestAgent old = secured("old-1", TOKEN);
        TestAgent next = secured("new-1", "temporary");
        var keyboard = new PipedOutputStream();
        var in = new PipedInputStream(keyboard)) {
      fill(old.client());
      send(old.client(), "PUT", "kv/deleted", "1");
      assertThat(documented("-switch", old.port, old.port))
          .startsWith("1 ")
          .contains("different clusters");
      var out = new ByteArrayOutputStream();
      var command =
          new FutureTask<>(
              () -> documented("-interval=10s", old.port, next.port, "temporary", in, out));
      Thread thread = Thread.ofPlatform().daemon().start(command);
      try {
        awaitOutput(out, "Up to date");
        // What agents synchronize does not stop the command.
        send(next.client(), "PUT", "agent/service/register", "{'Name': 'local'}");
        Await.until(() -> get(next.client(), "catalog/services").contains("local"));
        send(old.client(), "DELETE", "kv/deleted", "");
        send(old.client(), "PUT", "kv/later", "2");
        Await.until(() -> get(next.client(), "kv/later?raw").equals("2"));
        keyboard.write("verify\nswitch\n".getBytes(UTF_8));
        keyboard.flush();
        awaitOutput(out, "Switched");
        assertThat(command.get()).isZero();
      } finally {
        thread.interrupt();
      }

      assertThat(out.toString(UTF_8)).contains("2  sessions", "lag=", "differences=0");
      assertThat(get(next.client(), "kv/?recurse"))
          .contains("lock/release")
          .doesNotContain("deleted", "lock/delete", "Session");
      assertThat(get(next.client(), "catalog/service/consul"))
          .contains("new-1")
          .doesNotContain("old-1");
      assertThat(documented("-switch", old.port, next.port))
          .startsWith("1 ")
          .contains("-overwrite");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "PUT, kv/early, keys",
    "DELETE, acl/token/" + ACCESSOR + ", ACL tokens",
    "PUT, session/create, sessions"
  })
  void stopsFollowingInsteadOfUndoingWritesToTheNewCluster(String method, String path, String what)
      throws Exception {
    try (TestAgent old = secured("old-1", TOKEN);
        TestAgent next = secured("new-1", TOKEN)) {
      send(old.client(), "PUT", "acl/token", "{'AccessorID': '" + ACCESSOR + "'}");
      Supplier<String> state =
          () ->
              Stream.of("kv/?recurse", "acl/tokens", "session/list")
                  .map(list -> get(next.client(), list))
                  .toList()
                  .toString();
      var written = new AtomicReference<>("");
      var out = new ByteArrayOutputStream();
      // Writes between two copies: the command prints this line on its own thread.
      var writing =
          new ByteArrayOutputStream() {
            @Override
            public void flush() throws IOException {
              if (toString(UTF_8).startsWith("Following")) {
                send(next.client(), method, path, "{}");
                written.set(state.get());
              }
              writeTo(out);
              reset();
            }
          };

      int status =
          documented(
              "-interval=10s",
              old.port,
              next.port,
              TOKEN,
              new ByteArrayInputStream("switch\n".getBytes(UTF_8)),
              writing);

      assertThat(status).isEqualTo(1);
      assertThat(out.toString(UTF_8))
          .contains("Stopped: the new cluster was changed", "the changes of " + what + ".");
      assertThat(state.get()).isEqualTo(written.get());
      assertThat(
              next.consul(
                  "migrate",
                  "follow",
                  "-switch",
                  "-overwrite",
                  "-token=" + TOKEN,
                  "-from=127.0.0.1:" + old.port,
                  "-from-token-file=" + Files.writeString(folder.resolve("token"), TOKEN)))
          .contains("changes of " + what, "Switched");
    }
  }

  @Test
  void doesNotSwitchWhileTheClustersDiffer() throws IOException {
    try (TestAgent old = secured("old-1", TOKEN);
        TestAgent next = secured("new-1", TOKEN)) {
      send(old.client(), "PUT", "kv/a", "1");
      send(old.client(), "PUT", "kv/b", "1");
      var out =
          new ByteArrayOutputStream() {
            @Override
            public void flush() {
              if (toString(UTF_8).lines().toList().getLast().startsWith("Copied")) {
                send(old.client(), "DELETE", "kv/a", "");
                send(old.client(), "PUT", "kv/b", "changed " + size());
                send(old.client(), "PUT", "kv/c", "1");
                send(
                    old.client(),
                    "PUT",
                    "catalog/register",
                    "{'Node': 'n', 'Address': '10.0.0.1'}");
              }
            }
          };

      assertThat(
              documented("-switch", old.port, next.port, TOKEN, InputStream.nullInputStream(), out))
          .isEqualTo(1);

      assertThat(out.toString(UTF_8))
          .contains(
              "key \"a\": only in the new cluster",
              "key \"b\": differs in Value",
              "key \"c\": only in the old cluster",
              "node \"n\": only in the old cluster",
              "Not switched");
    }
  }

  private static void awaitOutput(ByteArrayOutputStream out, String text) {
    Await.until(
        Duration.ofSeconds(60),
        () -> out.toString(UTF_8).contains(text),
        () -> text + " in " + out.toString(UTF_8));
  }

  /// `CONSUL_PEER` names the executable of HashiCorp Consul. Its dev mode does not keep snapshots.
  @Test
  void goesToARealConsulAndBack() throws IOException {
    int port = FreePort.next();
    String ports =
        "ports { http = %d, dns = -1, serf_lan = %d, serf_wan = -1, server = %d }"
            .formatted(port, FreePort.next(), FreePort.next());
    Path log = folder.resolve("peer.log");
    Process peer =
        new ProcessBuilder(
                RealConsul.executable(),
                "agent",
                "-server",
                "-bootstrap",
                "-node=old-1",
                "-bind=127.0.0.1",
                "-data-dir=" + folder.resolve("peer"),
                "-hcl=" + ports,
                "-hcl=" + acl(TOKEN),
                "-hcl=disable_update_check = true, connect { enabled = true }, performance {"
                    + " raft_multiplier = 1 }")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try (TestAgent first = secured("new-1", TOKEN);
        TestAgent second = secured("new-2", TOKEN)) {
      var consul = new Client(ClientConfig.of("127.0.0.1:" + port));
      BooleanSupplier ready =
          () ->
              first
                  .consul("catalog", "nodes", "-token=" + TOKEN, "-http-addr=127.0.0.1:" + port)
                  .contains("old-1");
      Await.until(Duration.ofSeconds(60), ready, () -> "the start of Consul");
      fill(first.client());
      assertThat(documented("-format=consul back.snap", 0, first.port)).startsWith("0 ");
      assertThat(documented("old:8500 back.snap", port, 0)).startsWith("0 ");
      assertThat(elements(get(consul, "kv/?recurse")))
          .isEqualTo(elements(get(first.client(), "kv/?recurse")));
      send(
          consul,
          "POST",
          "connect/intentions",
          "{'SourceName': 'a', 'DestinationName': 'b', 'Action': 'deny'}");

      assertThat(documented("-switch", port, second.port))
          .startsWith("0 ")
          .doesNotContain("the field is not supported");

      for (String path : FILLED) {
        if (path.matches("config/.*|query|acl/roles")) {
          assertThat(get(second.client(), path)).isEqualTo(get(first.client(), path));
        }
      }
      // Older releases of Consul give restored catalog entries new indexes.
      for (String path : List.of("catalog/service/p", "health/node/ext")) {
        assertThat(get(second.client(), path).replaceAll("Index\": ?\\d+", ""))
            .isEqualTo(get(first.client(), path).replaceAll("Index\": ?\\d+", ""));
      }
    } finally {
      peer.destroyForcibly().onExit().join();
    }
  }
}

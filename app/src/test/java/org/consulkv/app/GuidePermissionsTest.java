package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.consulkv.cli.client.Client;
import org.consulkv.net.MachineName;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.testkit.docs.GuidePolicies;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the commands that applications use through a client agent, with tokens that have exactly
/// the rules of the guides.
@Timeout(120)
@ProcessTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GuidePermissionsTest {
  private static final String ROOT = "5ec2e700-0000-4000-8000-000000000001";
  private static final String ACL =
      """
      acl { enabled = true, default_policy = "deny"
            tokens { initial_management = "%1$s", agent = "%1$s" } }
      """
          .formatted(ROOT);

  private final TestAgent server = new TestAgent(ACL);
  private final TestAgent agent =
      new TestAgent(
          ACL
              + "server = false, node_name = \"app1\", retry_join = [\"127.0.0.1:%d\"]"
                  .formatted(server.lanPort));

  GuidePermissionsTest() throws IOException {
    Await.until(() -> run(ROOT, "kv put", "app/color blue").startsWith("Success"));
    put(
        ROOT,
        "/v1/agent/service/register",
        "{\"Name\":\"web\",\"ID\":\"web0\",\"Check\":{\"TTL\":\"9m\",\"Status\":\"passing\"}}");
    awaitHealth("web0", "passing");
    put(ROOT, "/v1/event/fire/deploy", "");
    Await.until(() -> read("/v1/event/list").contains("deploy"));
  }

  @AfterAll
  void stop() throws IOException {
    agent.close();
    server.close();
  }

  @ParameterizedTest
  @CsvSource({
    "key,-key=app/color,app/color",
    "keyprefix,-prefix=app/,app/color",
    "keyprefix,-prefix=app/ -passing,app/color",
    "service,-service=web -passing,web0",
    "checks,-service=web,web0",
    "checks,-state=passing,web0",
    "services,-stale,\"web\"",
    "agent_service,-service_id=web0,web0",
    "nodes,-stale,node1",
    "event,-name=deploy,\"deploy\"",
    "connect_leaf,-service=web,CertPEM",
    "connect_roots,-shell,RootCert"
  })
  void aWatchNeedsOnlyToReadItsData(String type, String options, String expected)
      throws IOException {
    List<String> rules = GuidePolicies.rules("watches.md", "`" + type + "`");
    String arguments = "-type=" + type + " " + options;
    assertThat(run(token(rules), "watch", arguments)).contains(expected).doesNotStartWith("1 ");
  }

  @ParameterizedTest
  @CsvSource({"keyprefix,-prefix=app/,app/color", "service,-service=web,web0"})
  void aWatchOfChangesNeedsNoMore(String type, String option, String expected, @TempDir Path folder)
      throws IOException {
    String token = token(GuidePolicies.rules("watches.md", "`" + type + "`"));
    Path seen = folder.resolve("seen");
    String handler = "cat >" + seen + "; exit 3";
    assertThat(
            agent.consul("watch", "-token=" + token, "-type=" + type, option, "-changes", handler))
        .contains("exit status 3");
    assertThat(Files.readString(seen)).contains(expected);
  }

  @Test
  void aWatchWithAnUnknownTokenFailsAtOnce() {
    assertThat(run("unknown", "watch", "-type=nodes")).startsWith("1 ").contains("ACL not found");
  }

  @ParameterizedTest
  @CsvSource({"1", "3"})
  void takesALockOrASemaphore(int holders) throws IOException {
    List<String> rules = GuidePolicies.rules("security.md", "takes locks");
    String arguments = "-child-exit-code -n=%1$d locks/web/job%1$d true".formatted(holders);
    assertThat(run(token(rules), "lock", arguments)).isEmpty();
    for (String rule : rules) {
      assertThat(run(token(List.of(rule)), "lock", arguments)).startsWith("1 ").contains("403");
    }
  }

  @Test
  void registersAServiceAndSendsItsHeartbeats() throws IOException {
    String token = token(GuidePolicies.rules("security.md", "only registers itself"));
    assertThat(run(token, "services register", "-name=web -id=web1")).startsWith("Registered");
    put(
        token,
        "/v1/agent/check/register",
        "{\"Name\":\"c\",\"ServiceID\":\"web1\",\"TTL\":\"9m\"}");
    put(token, "/v1/agent/check/warn/c", "");
    awaitHealth("web1", "warning");
    try (Response _ = client(token).put("/v1/agent/check/pass/c").param("presence", "").sendOk()) {
      awaitHealth("web1", "passing");
    }
    awaitHealth("web1", "critical");
    assertThat(run(token, "services deregister", "-id=web1")).startsWith("Deregistered");
    Await.until(() -> !read("/v1/catalog/service/web").contains("web1"));
  }

  @Test
  void runsAService() throws IOException, InterruptedException {
    String token = token(GuidePolicies.rules("security.md", "only registers itself"));
    int port = FreePort.next();
    String id = "web-" + MachineName.VALUE + "-" + port;
    Process command =
        start(token, "services run -name=web -drain=0s -port=%d -- sleep 600".formatted(port));
    try {
      awaitHealth(id, "critical");
      try (var _ = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
        awaitHealth(id, "passing");
      }
    } finally {
      command.destroy();
      command.waitFor();
    }
    Await.until(() -> !read("/v1/catalog/service/web").contains(id));
  }

  @Test
  void loadsAndGuardsChangesOfConfiguration(@TempDir Path folder) throws Exception {
    String reader = token(GuidePolicies.rules("safe-changes.md", "runs an instance"));
    String writer = token(GuidePolicies.rules("safe-changes.md", "writes with a guard"));
    assertThat(run(writer, "kv put", "config/web/check true")).startsWith("Success");
    String options = "-config=config/web/:" + folder + " -validate=sh\t{}/check -reload=CONT";
    Process command =
        start(reader, "services run -name=web -id=reader -drain=0s " + options + " -- sleep 600");
    try {
      Await.until(() -> run(writer, "health", "-all web").matches("(?s)STATUS.*Runs version.*"));
      String guard = "-guard=web -bake=1s config/web/check ";
      assertThat(run(writer, "kv put", guard + "pwd")).contains("Success");
      assertThat(run(writer, "kv put", guard + "false")).startsWith("1 ").contains("undone");
      assertThat(folder.resolve("check")).hasContent("pwd");
      assertThat(run(writer, "kv get", "config/web/check")).startsWith("pwd");
    } finally {
      command.destroy();
      command.waitFor();
    }
  }

  @Test
  void sendsTheHeartbeatsOfAKey() throws IOException, InterruptedException {
    String token = token(GuidePolicies.rules("security.md", "heartbeats for its key"));
    assertThat(run(token, "kv put", "-check-ttl=9m workers/a idle")).startsWith("Success");
    assertThat(run(token, "kv heartbeat", "-status=warning workers/a")).startsWith("Success");
    Await.until(() -> run(token, "kv health", "workers/").contains("warning"));
    try (Response _ =
        client(token).put("/v1/kv-heartbeat/workers/a").param("presence", "").sendOk()) {
      Await.until(() -> run(token, "kv health", "workers/").contains("passing"));
    }
    Await.until(() -> run(token, "kv health", "workers/").contains("critical"));
    Process command = start(token, "kv heartbeat -every=1s workers/a");
    try {
      Await.until(() -> run(token, "kv health", "workers/").contains("passing"));
    } finally {
      command.destroy();
      command.waitFor();
    }
  }

  private String token(List<String> rules) {
    String name = UUID.randomUUID().toString();
    Client root = client(ROOT);
    root.put("/v1/acl/policy")
        .jsonBody(new JsonObject().put("Name", name).put("Rules", String.join("\n", rules)))
        .sendOk()
        .close();
    return root.put("/v1/acl/token")
        .jsonBody(new JsonObject().put("Policies", List.of(new JsonObject().put("Name", name))))
        .sendOk()
        .object()
        .text("SecretID");
  }

  private Client client(String token) {
    return agent.client().withToken(token);
  }

  private void put(String token, String path, String body) {
    client(token).put(path).body(body.getBytes(UTF_8)).sendOk().close();
  }

  private String read(String path) {
    return JsonWriter.compact(client(ROOT).get(path).sendOk().json());
  }

  private void awaitHealth(String instance, String status) {
    Await.until(() -> read("/v1/health/state/" + status).contains("\"" + instance + "\""));
  }

  private String run(String token, String command, String arguments) {
    return agent.consul((command + " -token=" + token + " " + arguments).split(" ", -1));
  }

  /// Starts a command that runs until it gets a signal.
  private Process start(String token, String line) throws IOException {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("consul.dist"), "bin", "consul").toString());
    words.addAll(List.of(line.split(" ", -1)));
    var command = new ProcessBuilder(words).redirectErrorStream(true);
    command.environment().put("CONSUL_HTTP_ADDR", "0.0.0.0:" + agent.port);
    command.environment().put("CONSUL_HTTP_TOKEN", token);
    return command.redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
  }
}

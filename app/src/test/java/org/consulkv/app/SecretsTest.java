package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.consulkv.cli.command.Terminal;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.oidc.FakeOidcProvider;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/// Runs a server and a client agent as processes at trace level, uses every kind of secret in valid
/// and invalid requests, and searches everything that they reveal for these secrets.
@Timeout(300)
@ProcessTier
class SecretsTest {
  /// All tokens begin with this.
  private static final String TOKEN = "5ec2e75e-7c1d-4b6e-9a2f-0c5d1e7b9a";

  private static final String ROOT = TOKEN + "01";
  private static final String UNKNOWN = TOKEN + "02";
  private static final String GOSSIP_KEY = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=";
  private static final String SECOND_KEY = "Qm9ndXNCb2d1c0JvZ3VzQm9ndXNCb2d1c0JvZ3VzMTI=";
  private static final String PASSWORD = "password-of-a-check-or-watch";
  private static final String CONFIG =
      """
      node_name = "NAME" data_dir = "DIR/NAME" bind_addr = "127.0.0.1" log_level = "trace"
      retry_interval = "200ms" performance { raft_multiplier = 1 }
      telemetry { prometheus_retention_time = "1h" }
      audit { enabled = true include_reads = true sink "s" { path = "DIR/out/audit-NAME.json" } }
      tls { https { cert_file = "DIR/agent.pem" key_file = "DIR/agent-key.pem" } }
      acl {
        enabled = true default_policy = "deny"
        tokens {
          initial_management = "TOKEN01" agent = "TOKEN01" default = "TOKEN03"
          agent_recovery = "TOKEN04" dns = "TOKEN05" config_file_service_registration = "TOKEN06"
        }
      }
      service {
        name = "web" token = "TOKEN07"
        check { http = "http://user:PASSWORD@127.0.0.1:1/" interval = "1s" header { X-Key = ["PASSWORD"] } }
      }
      watches = [
        { type = "key" key = "a" token = "TOKEN08" args = ["true"] },
        { type = "nodes" token = "TOKEN01" args = ["tail", "-f", "/dev/null"] },
        { type = "nodes" token = "TOKEN01" handler_type = "http"
          http_handler_config { path = "http://user:PASSWORD@127.0.0.1:1/" header { X-Key = ["PASSWORD"] } } }
      ]
      """;

  private final List<AgentProcess> agents = new ArrayList<>();
  private final List<String> secrets =
      new ArrayList<>(
          List.of(TOKEN, GOSSIP_KEY, SECOND_KEY, PASSWORD, FakeOidcProvider.CLIENT_SECRET));
  private final StringBuilder revealed = new StringBuilder();

  @TempDir Path folder;

  private record AgentProcess(Process process, int http, int https, int lan) {
    /// Returns status and body.
    String send(String method, String target, String token, String body) {
      return exchange(
              http,
              "%s %s HTTP/1.0\r\nX-Consul-Token: %s\r\nContent-Length: %d\r\n\r\n%s"
                  .formatted(method, target, token, body.length(), body))
          .replaceFirst("(?s)^HTTP/1.. (\\d+).*?\r\n\r\n", "$1 ");
    }

    String ok(String method, String target, String body) {
      String response = send(method, target, ROOT, body);
      assertThat(response).as(target).startsWith("200 ");
      return response.substring(4);
    }
  }

  /// Returns the response, or the error of the connection.
  private static String exchange(int port, String request) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      return e.toString();
    }
  }

  private AgentProcess start(String name, String role) throws IOException {
    int http = FreePort.next();
    int https = FreePort.next();
    int lan = FreePort.next();
    String config =
        CONFIG
                .replace("NAME", name)
                .replace("TOKEN", TOKEN)
                .replace("PASSWORD", PASSWORD)
                .replace("DIR", folder.toString())
            + "%s encrypt = \"%s\"\n".formatted(role, GOSSIP_KEY)
            + "ports { http = %d https = %d serf_lan = %d serf_wan = %d server = %d dns = -1 }"
                .formatted(http, https, lan, FreePort.next(), FreePort.next());
    Process process =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "agent",
                "-config-file=" + Files.writeString(folder.resolve(name + ".hcl"), config))
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("out/" + name + ".log").toFile())
            .start();
    agents.add(new AgentProcess(process, http, https, lan));
    return agents.getLast();
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (AgentProcess agent : agents) {
      List<ProcessHandle> handlers = agent.process().descendants().toList();
      agent.process().destroyForcibly().waitFor();
      handlers.forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void noOutputContainsASecret() throws Exception {
    Files.createDirectory(folder.resolve("out"));
    new TestCertificateAuthority(folder).certify("agent", "server.dc1.consul");
    secrets.add(Files.readAllLines(folder.resolve("agent-key.pem")).get(1));
    AgentProcess server = start("server", "server = true bootstrap = true");
    AgentProcess client = start("client", "retry_join = [\"127.0.0.1:" + server.lan() + "\"]");
    for (AgentProcess agent : agents) {
      Await.until(
          Duration.ofMinutes(2),
          () -> agent.send("GET", "/v1/acl/token/self", ROOT, "").startsWith("200"),
          () -> "the agent does not answer: " + files());
    }
    CompletableFuture<Integer> debug =
        CompletableFuture.supplyAsync(() -> debug(server), Thread::startVirtualThread);
    try (Socket monitor = new Socket(InetAddress.getLoopbackAddress(), server.http())) {
      monitor
          .getOutputStream()
          .write(
              ("GET /v1/agent/monitor?loglevel=trace&token=" + ROOT + " HTTP/1.0\r\n\r\n")
                  .getBytes(UTF_8));
      assertThat(monitor.getInputStream().readNBytes(12)).asString(UTF_8).endsWith("200");
      logIn(client);
      for (AgentProcess agent : agents) {
        useSecrets(agent);
        provokeErrors(agent);
      }
      assertThat(debug.join()).isZero();
      agents.forEach(this::inspect);
      monitor.shutdownOutput();
      String monitored = new String(monitor.getInputStream().readAllBytes(), UTF_8);
      assertThat(monitored).contains("configuration reloaded");
      revealed.append(monitored);
    }
    stop();
    revealed.append(files());

    assertThat(
            List.of(
                "sync blocked",
                "OperationComplete",
                "agent.json",
                "DebugConfig",
                "OIDC login verified",
                "tail -f"))
        .as("evidence that each source was searched")
        .allMatch(text -> revealed.indexOf(text) >= 0);
    List<String> forms =
        secrets.stream()
            .flatMap(secret ->
                Stream.of(
                    secret,
                    URLEncoder.encode(secret, UTF_8),
                    HexFormat.of().formatHex(secret.getBytes(UTF_8))))
            .toList();
    assertThat(
            revealed
                .toString()
                .lines()
                .filter(line -> forms.stream().anyMatch(line::contains))
                .distinct())
        .isEmpty();
  }

  private int debug(AgentProcess agent) {
    return Main.cli()
        .run(
            List.of(
                "debug", "-duration=10s", "-interval=5s", "-output=" + folder.resolve("out/debug")),
            new Terminal(
                Map.of("CONSUL_HTTP_ADDR", "127.0.0.1:" + agent.http(), "CONSUL_HTTP_TOKEN", ROOT),
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                OutputStream.nullOutputStream()));
  }

  private void logIn(AgentProcess agent) throws IOException {
    ObjectMapper json = new ObjectMapper();
    try (FakeOidcProvider provider = new FakeOidcProvider()) {
      agent.ok(
          "PUT",
          "/v1/acl/auth-method",
          provider
              .authMethod("sso", "http://a/")
              .replace("\"Config\":{", "\"Config\":{\"VerboseOIDCLogging\":true,"));
      agent.ok(
          "PUT",
          "/v1/acl/binding-rule",
          "{\"AuthMethod\":\"sso\",\"BindType\":\"service\",\"BindName\":\"a\"}");
      String begun =
          agent.ok(
              "POST",
              "/v1/acl/oidc/auth-url",
              "{\"AuthMethod\":\"sso\",\"RedirectURI\":\"http://a/\"}");
      Map<String, String> redirect =
          provider.authorize(URI.create(json.readTree(begun).path("AuthURL").asString()));
      String token =
          agent.ok(
              "POST",
              "/v1/acl/oidc/callback",
              "{\"AuthMethod\":\"sso\",\"State\":\"%s\",\"Code\":\"%s\"}"
                  .formatted(redirect.get("state"), redirect.get("code")));
      secrets.addAll(redirect.values());
      secrets.add(json.readTree(token).path("SecretID").asString());
    }
  }

  private void useSecrets(AgentProcess agent) {
    Await.until(() -> agent.send("GET", "/v1/agent/self", ROOT, "").startsWith("200"));
    agent.ok("PUT", "/v1/kv/a?token=" + ROOT, PASSWORD);
    agent.ok("PUT", "/v1/agent/token/default", "{\"Token\":\"" + UNKNOWN + "\"}");
    agent.ok("PUT", "/v1/agent/service/register", "{\"Name\":\"db\"}");
    agent.ok(
        "POST",
        "/v1/query",
        "{\"Name\":\"q"
            + agent.http()
            + "\",\"Token\":\""
            + ROOT
            + "\",\"Service\":{\"Service\":\"db\"}}");
    agent.ok("GET", "/v1/health/service/db?cached&token=" + ROOT, "");
    agent.ok("PUT", "/v1/agent/reload", "");
  }

  private void provokeErrors(AgentProcess agent) {
    String requests =
        """
        GET /v1/kv/a?token=UNKNOWN
        GET /v1/kv/a?%74oken=UNKNOWN
        GET /v1/kv/a?token=ROOT&index=x
        GET /v1/kv/a?token=ROOT;a
        GET /v1/kv/%zz?token=ROOT
        GET /v1/kv/a?token=ROOT&dc=nowhere
        PUT /v1/kv/a?token=ROOT&cas=1&acquire=b
        GET /v1/acl/info/ROOT
        PUT /v1/acl/clone/ROOT
        PUT /v1/acl/destroy/ROOT
        GET /v1/acl/token/ROOT
        PUT /v1/acl/token/ROOT/clone {}
        PUT /v1/acl/token {"SecretID":"ROOT"}
        PUT /v1/acl/token {"SecretID":"ROOTx"}
        PUT /v1/acl/bootstrap {"BootstrapSecret":"UNKNOWN"}
        PUT /v1/agent/token/agent {"Token":ROOT}
        POST /v1/acl/login {"AuthMethod":"sso","BearerToken":"UNKNOWN"}
        PUT /v1/operator/keyring {"Key":"KEY"}
        POST /v1/operator/keyring {"Key":"KEY!"}
        """
            .replace("ROOT", ROOT)
            .replace("UNKNOWN", UNKNOWN)
            .replace("KEY", SECOND_KEY);
    for (String request : requests.lines().toList()) {
      String[] parts = (request + " ").split(" ", 3);
      String response = agent.send(parts[0], parts[1], ROOT, parts[2]);
      assertThat(response).as(request).containsPattern("^[45]\\d\\d ");
      revealed.append(response).append('\n');
    }
    String head = "GET /v1/kv/a HTTP/1.0\r\nAuthorization: Bearer " + UNKNOWN;
    revealed.append(exchange(agent.http(), head + "\r\n\r\n"));
    revealed.append(exchange(agent.http(), head + "\0\r\n\r\n"));
    revealed.append(exchange(agent.https(), head + "\r\n\r\n"));
  }

  private void inspect(AgentProcess agent) {
    Await.until(() -> agent.ok("GET", "/v1/agent/checks", "").contains("refused"));
    for (String path :
        List.of(
            "self",
            "host",
            "members",
            "services",
            "checks",
            "metrics",
            "metrics?format=prometheus")) {
      revealed.append(agent.ok("GET", "/v1/agent/" + path, "")).append('\n');
    }
    Await.until(() -> commandLines(agent).contains("tail -f"));
    revealed.append(commandLines(agent));
  }

  private static String commandLines(AgentProcess agent) {
    return Stream.concat(Stream.of(agent.process().toHandle()), agent.process().descendants())
        .map(process -> process.info().commandLine().orElse("") + "\n")
        .collect(Collectors.joining());
  }

  /// The logs, audit logs and debug archive.
  private String files() {
    StringBuilder text = new StringBuilder();
    try (Stream<Path> files = Files.list(folder.resolve("out"))) {
      for (Path file : files.toList()) {
        try (InputStream raw = Files.newInputStream(file);
            InputStream in = file.toString().endsWith(".gz") ? new GZIPInputStream(raw) : raw) {
          text.append(new String(in.readAllBytes(), UTF_8));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }
}

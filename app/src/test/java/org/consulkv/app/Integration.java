package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.testkit.docs.IntegrationsGuide;
import org.consulkv.testkit.machine.Await;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// A server that denies by default, and other projects' programs that use it as
/// docs/guides/integrations.md describes. It was migrated from Consul and then restored, so the
/// programs see the indexes that these leave.
///
/// Threading: confined to the thread of the test.
final class Integration implements AutoCloseable {
  static final String MANAGEMENT = "root";
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final ObjectMapper JSON = new ObjectMapper();

  final TestAgent agent;
  private final Path directory;
  private final List<Program> programs = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /// @param directory the working and home directory of the programs
  Integration(Path directory) throws IOException {
    this(directory, "");
  }

  /// @param settings further ones of the server
  Integration(Path directory, String settings) throws IOException {
    this.directory = directory;
    String own = UUID.randomUUID().toString();
    agent =
        new TestAgent(
            """
            acl { enabled = true default_policy = "deny" }
            acl { tokens { initial_management = "%s" agent = "%s" } }
            %s
            """
                .formatted(MANAGEMENT, own, settings));
    await("the server", () -> call("GET", "health/node/node1", ""), it -> it.contains("passing"));
    MsgWriter ofConsul = new MsgWriter().map(1).text("LastIndex").integer(5_000);
    Path snapshot = directory.resolve("state.snap");
    Files.write(snapshot, MigrationSafetyTest.archive(ofConsul.toBytes().toArray()));
    snapshot("restore", snapshot);
    manage(
        "PUT",
        "acl/token",
        "{'SecretID':'%s','NodeIdentities':[{'NodeName':'node1','Datacenter':'dc1'}]}"
            .formatted(own));
    await("the node", () -> call("GET", "health/node/node1", ""), it -> it.contains("passing"));
    snapshot("save", snapshot);
    snapshot("restore", snapshot);
  }

  private void snapshot(String command, Path file) {
    assertThat(agent.consul("snapshot", command, "-token=" + MANAGEMENT, file.toString()))
        .doesNotMatch("(?s)\\d+ .*");
  }

  String address() {
    return "127.0.0.1:" + agent.port;
  }

  /// Returns a file of the guide, with the address of this server.
  String documented(String name) throws IOException {
    return IntegrationsGuide.file(name).replace("127.0.0.1:8500", address());
  }

  /// Creates a policy of the guide, and returns the secret of a token that has only this policy.
  String token(String policy) throws IOException {
    Path rules = write(policy + "-policy.hcl", IntegrationsGuide.policy(policy));
    consul("acl", "policy", "create", "-name=" + policy, "-rules=@" + rules);
    return json(consul("acl", "token", "create", "-policy-name=" + policy, "-format=json"))
        .path("SecretID")
        .asString();
  }

  @CanIgnoreReturnValue
  Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  /// Runs a command with the management token; it must succeed.
  @CanIgnoreReturnValue
  String consul(String... words) {
    List<String> line = new ArrayList<>(List.of(words));
    line.add("-token=" + MANAGEMENT);
    String output = agent.consul(line.toArray(String[]::new));
    assertThat(output).doesNotMatch("(?s)\\d+ .*");
    return output;
  }

  /// Sends a request below `/v1/` with the management token; it must succeed.
  ///
  /// @param body in which `'` stands for `"`
  @CanIgnoreReturnValue
  JsonNode manage(String method, String path, String body) {
    String answer = call(method, path, body);
    assertThat(answer).as(method + " " + path).startsWith("200");
    return json(answer.substring("200".length()));
  }

  JsonNode get(String path) {
    return manage("GET", path, "");
  }

  /// Like [#manage], but returns any status and body, as `200 true`.
  String call(String method, String path, String body) {
    return send(method, agent.port, "/v1/" + path, MANAGEMENT, body);
  }

  /// Returns the status and body of a response from a local port, or the reason for having none.
  String send(String method, int port, String path, String token, String body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(LIMIT)
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
        .thenApply(response -> response.statusCode() + " " + response.body().strip())
        .exceptionally(Throwable::toString)
        .join();
  }

  static JsonNode json(String text) {
    return JSON.readTree(text);
  }

  /// Repeats a query until its result is the expected one, and returns that. A failure shows the
  /// last result and the output of the programs.
  @CanIgnoreReturnValue
  <T> T await(String what, Supplier<T> query, Predicate<T> expected) {
    AtomicReference<T> last = new AtomicReference<>(query.get());
    Await.until(
        LIMIT,
        () -> {
          if (expected.test(Objects.requireNonNull(last.get()))) {
            return true;
          }
          // The queries are requests, which would take the processor from the programs.
          LockSupport.parkNanos(PAUSE.toNanos());
          last.set(query.get());
          return false;
        },
        () -> "waiting for " + what + "; the last result was " + last.get() + output());
    return Objects.requireNonNull(last.get());
  }

  /// Returns the output of all programs.
  String output() {
    return programs.stream().map(it -> "\n\n" + it.output()).collect(Collectors.joining());
  }

  /// Starts a program with a token. It inherits no other variable than `PATH`.
  @CanIgnoreReturnValue
  Program start(String token, String... command) throws IOException {
    Path log = Files.createTempFile(directory, "output", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder
        .environment()
        .putAll(
            Map.of(
                "HOME",
                directory.toString(),
                "CHECKPOINT_DISABLE",
                "1",
                "CONSUL_HTTP_ADDR",
                address(),
                "CONSUL_HTTP_TOKEN",
                token));
    Program program = new Program(builder.start(), log);
    programs.add(program);
    program.process().getOutputStream().close();
    return program;
  }

  @Override
  public void close() throws IOException {
    programs.reversed().forEach(Program::kill);
    http.shutdownNow();
    agent.close();
  }

  record Program(Process process, Path log) {
    String output() {
      try {
        return Files.readString(log);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /// Waits for the end of the program, and returns its output.
    @CanIgnoreReturnValue
    String exitsWith(int status) throws InterruptedException {
      boolean ended = process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
      assertThat(ended).as("the program has ended: %s", output()).isTrue();
      assertThat(process.exitValue()).as("%s", output()).isEqualTo(status);
      return output();
    }

    /// Sends SIGKILL to the program and to those that it has started.
    void kill() {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.destroyForcibly().onExit().join();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }
}

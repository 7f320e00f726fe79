package org.consulkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Every command that calls an agent names the cause of a failure, and the next step. A new command
/// is run with the first example of its help.
class FailureAdviceTest {
  private static final String ABSENT = "127.0.0.1:1";
  private static final String DENIAL =
      "Permission denied: anonymous token lacks permission 'key:read'";
  private static final String DENY = "X-Consul-Default-Acl-Policy: deny";

  /// The arguments of commands whose first example needs files, a shell or other machines.
  private static final Map<String, String> ARGUMENTS =
      Map.ofEntries(
          Map.entry("acl auth-method create", "-name=ci -type=jwt -config={}"),
          Map.entry("acl policy create", "-name=web -rules=x"),
          Map.entry("acl policy update", "-name=web -rules=x"),
          Map.entry("config write", "DIR/entry.json"),
          Map.entry("connect ca set-config", "-config-file=DIR/entry.json"),
          Map.entry("debug", "-output=DIR/debug"),
          Map.entry("kv import", "[{\"key\":\"a\",\"value\":\"\"}]"),
          Map.entry("kv sync", "DIR app/"),
          Map.entry("login", "-method=m -bearer-token-file=DIR/token -token-sink-file=DIR/sink"),
          Map.entry("logout", ""),
          Map.entry("migrate follow", "-from=AGENT"),
          Map.entry("services deregister", "-id=web"),
          Map.entry("services register", "-name=web"),
          Map.entry("snapshot restore", "DIR/token"),
          Map.entry("snapshot save", "DIR/backup.snap"));

  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent).with("EDITOR", "true");
  @TempDir Path folder;

  @BeforeEach
  void writeFiles() throws IOException {
    Files.writeString(
        folder.resolve("entry.json"), "{\"Kind\":\"service-defaults\",\"Name\":\"a\"}");
    Files.writeString(folder.resolve("token"), "s3cret");
  }

  @AfterEach
  void close() {
    agent.close();
  }

  /// `acl translate-rules` calls no agent, and the report of `doctor` has a test of its own. `demo
  /// serve` binds a fixed port, and runs until a signal.
  static Stream<String> commands() {
    return AllCommands.TABLE.names().stream()
        .filter(name -> !name.matches("acl translate-rules|doctor|demo serve"))
        .filter(name -> AllCommands.TABLE.find(name) instanceof ClientCommand);
  }

  @ParameterizedTest
  @MethodSource("commands")
  void explainsAnAbsentAgent(String command) throws InterruptedException {
    assertThat(failure(command, ABSENT))
        .contains("connection refused", "No agent answers at " + ABSENT, "consul agent");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void explainsADenial(String command) throws InterruptedException {
    agent.otherwise(403, DENIAL);
    assertThat(failure(command, agent.address()))
        .contains(
            "'key:read'", command.equals("login") ? "binding-rule list" : "Pass a token with -");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void explainsAMissingLeader(String command) throws InterruptedException {
    agent.otherwise(500, "No cluster leader");
    assertThat(failure(command, agent.address()))
        .contains("No cluster leader", "a majority", "consul doctor");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void explainsARefusalUnderOverload(String command) throws InterruptedException {
    agent.on("*", 429, "too many writes of this caller are waiting", "Retry-After: 3600");
    assertThat(failure(command, agent.address()))
        .contains("too many writes", "exceeded its share or a limit");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void explainsAnAgentThatSpeaksTls(String command) throws InterruptedException {
    agent.otherwise(400, "Client sent an HTTP request to an HTTPS server.\n");
    assertThat(failure(command, agent.address()))
        .contains("expects TLS", "https://" + agent.address(), "ca-file");
  }

  @ParameterizedTest
  @CsvSource({
    "0, connection refused, -http-addr",
    "403, Permission denied, token",
    "500, No cluster leader, agent's log",
    "400, Client sent an HTTP request to an HTTPS server, https://"
  })
  void doctorExplainsInItsReport(int status, String cause, String nextStep) {
    agent
        .on("GET /v1/status/leader?stale=", 200, status == 500 ? "\"\"" : "\"a:8300\"")
        .otherwise(status, cause);
    assertThat(shell.run("doctor", "-http-addr=" + (status == 0 ? ABSENT : agent.address())))
        .isNotZero();
    assertThat(shell.out().replaceAll("\\s+", " ")).contains(cause, nextStep);
  }

  @Test
  void explainsAFailureBeforeItRetries() throws InterruptedException {
    agent.on("GET /v1/agent/self", 200, "{}").otherwise(500, "No cluster leader");
    assertThat(failure("watch", agent.address())).containsOnlyOnce("consul doctor");
  }

  @ParameterizedTest
  @CsvSource({
    "-token=s3cret, CONSUL_HTTP_TOKEN, other, -token",
    "-token-file=DIR/token, CONSUL_HTTP_TOKEN, other, -token-file=DIR/token",
    "-token=, CONSUL_HTTP_TOKEN, s3cret, CONSUL_HTTP_TOKEN",
    "-token=, CONSUL_HTTP_TOKEN_FILE, DIR/token, CONSUL_HTTP_TOKEN_FILE=DIR/token"
  })
  void namesTheSourceOfATokenButNotItsSecret(
      String option, String variable, String value, String source) {
    agent.otherwise(403, "ACL not found");
    assertThat(shell.with(variable, inFolder(value)).run("kv", "get", inFolder(option), "k"))
        .isEqualTo(1);
    assertThat(shell.err())
        .startsWith("Error querying Consul agent: Unexpected response code: 403")
        .contains("The token from " + inFolder(source) + " is unknown")
        .doesNotContain("s3cret");
  }

  @Test
  void blamesAccessControlOnlyWhereItCanHaveHiddenResults() {
    String list = "GET /v1/catalog/services";
    agent.on(list, 200, "{}").on(list, 200, "{\"web\":[]}", DENY).on(list, 200, "{}", DENY);
    for (String token : List.of("", "", "root")) {
      assertThat(shell.run("catalog", "services", "-token=" + token)).isZero();
      assertThat(shell.err()).doesNotContain("Hint");
    }
    assertThat(shell.run("catalog", "services")).isZero();
    assertThat(shell.err()).contains("hide results");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          kv put k v -ttl 30s             | kv put -ttl=30s k v
          kv put -flags 1 k --cas         | kv put -flags=1 --cas k
          kv put k -ttl                   | kv put -ttl=DURATION k
          kv put k -- -5                  | kv put -- k -5
          kv put k -token=s3cret          | kv put -token=SECRET k
          kv get a* -keys                 | kv get -keys 'a*'
          force-leave n -prune            | force-leave -prune n
          lock a -n=2 ls -verbose         | lock -n=2 a ls -verbose
          acl set-agent-token agent s3cret -token=x | acl set-agent-token [options] TYPE SECRET
          acl token create a -secret=s3cret | acl token create [options]
          keyring a -install s3cret       | keyring [options]
          agent -encrypt=s3cret a -server | agent [options]
          lock a ls -verbose              |
          watch -type=nodes ls -tag       |
          kv put k -recurse               |
          kv put -- k -ttl=30s            |
          """)
  void correctsTheOrderOfTheCommandsOwnOptions(String line, String corrected) {
    shell.with("CONSUL_HTTP_ADDR", ABSENT).run(line.split(" "));
    if (corrected == null) {
      assertThat(shell.err()).contains("connection refused").doesNotContain("Options come");
    } else {
      String rule =
          corrected.endsWith("[options]")
              ? "Pass all values as options"
              : "Options come before arguments";
      assertThat(shell.err())
          .endsWith(rule + ": consul " + corrected + "\n")
          .doesNotContain("s3cret");
    }
  }

  /// Returns standard error after the command has ended, or has given a hint and waits to retry.
  private String failure(String command, String address) throws InterruptedException {
    String example = AllCommands.PAGES.description(command).examples().getFirst();
    String line =
        ARGUMENTS.containsKey(command)
            ? command + " " + ARGUMENTS.get(command).replace("AGENT", address)
            : example
                .replaceFirst(".*?consul ", "")
                .replaceAll("'[^']*'", "x")
                .replaceAll(" -http-addr=\\S+| [>|] .*", "");
    String[] words = Stream.of(line.strip().split(" ")).map(this::inFolder).toArray(String[]::new);
    shell.with("CONSUL_HTTP_ADDR", address);
    Thread run = Thread.ofPlatform().daemon().start(() -> shell.run(words));
    if (!run.join(Duration.ofMillis(200))) {
      Await.until(() -> !run.isAlive() || shell.err().contains("Hint: "));
      run.interrupt();
      assertThat(run.join(Duration.ofSeconds(30))).as("%s has ended", line).isTrue();
    }
    assertThat(shell.out()).doesNotContain("Hint: ");
    return shell.err();
  }

  private String inFolder(String word) {
    return word.replace("DIR", folder.toString());
  }
}

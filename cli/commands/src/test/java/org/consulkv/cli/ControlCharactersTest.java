package org.consulkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.Terminal;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Text from an agent neither controls a terminal nor forges a line, in any command that calls one.
@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ControlCharactersTest {
  private static final String TEXT = "a\033[2J\007\r\u009b\u202e\u2066\nFORGED";
  private static final String CONTROL = "[\\p{Cc}\\u202e\\u2066&&[^\\n\\t]]";

  /// These wait for an interrupt, or for an agent that changes.
  private static final Set<String> WAITING =
      Set.of("alert test", "debug", "demo serve", "kv watch", "lock", "restart");

  /// What a command needs to get past its usage, if that is not one argument.
  private static final List<String> FURTHER_LINES =
      List.of(
          "a b", "-id=a", "-name=a", "-kind=a", "-kind=a -name=a", "-list", "-enable", "-ttl=1m a");

  @TempDir Path folder;

  static Stream<String> commands() {
    var table = new CommandTable(CliRunner.VERSION, new CliRunner.FakeNode(), CliRunner.EXTENSIONS);
    return table.names().stream()
        .filter(name -> table.find(name) instanceof ClientCommand && !WAITING.contains(name));
  }

  private static JsonObject fields() {
    var fields = new JsonObject();
    Stream.of(
            "ID",
            "AccessorID",
            "Name",
            "Description",
            "Address",
            "Addr",
            "Datacenter",
            "Key",
            "Notes",
            "Output",
            "Reason",
            "Message",
            "Selector",
            "ServiceID",
            "ServiceName",
            "Version")
        .forEach(name -> fields.put(name, TEXT));
    return fields;
  }

  private static JsonObject entry() {
    JsonObject part = fields().put("Node", TEXT).put("Tags", List.of(TEXT));
    JsonObject entry = fields().put("Node", part).put("Service", part);
    entry.put("Meta", new JsonObject().put(TEXT, TEXT));
    Stream.of("Checks", "Servers", "Policies", "Roles")
        .forEach(name -> entry.put(name, List.of(part)));
    return entry;
  }

  @ParameterizedTest
  @MethodSource("commands")
  void escapesErrors(String command) {
    for (CliRunner shell : run(command, 400, TEXT)) {
      assertThat(shell.out() + shell.err()).doesNotContainPattern("(?m)^\\s*FORGED");
      assertThat(shell.out() + shell.err()).doesNotContainPattern(CONTROL);
    }
  }

  @ParameterizedTest
  @MethodSource("commands")
  void escapesResults(String command) {
    for (Object answer : List.of(entry(), List.of(entry()))) {
      for (CliRunner shell : run(command, 200, JsonWriter.compact(answer))) {
        assertThat(shell.out() + shell.err()).doesNotContainPattern(CONTROL);
        assertThat(shell.out()).doesNotContainPattern("(?m)^\\s*FORGED");
      }
    }
  }

  /// Runs it without an argument, and with one that can name a key, a service or a file. If neither
  /// calls the agent, tries further lines until one does.
  private List<CliRunner> run(String command, int status, String body) {
    List<CliRunner> shells = new ArrayList<>();
    try (var agent = new FakeAgent().otherwise(status, body)) {
      List<List<String>> endings = new ArrayList<>();
      endings.add(List.of());
      endings.add(List.of(folder.resolve("a").toString()));
      FURTHER_LINES.forEach(it -> endings.add(List.of(it.split(" "))));
      for (List<String> ending : endings) {
        if (!agent.requests().isEmpty() && shells.size() >= 2) {
          break;
        }
        List<String> line = new ArrayList<>(List.of(command.split(" ")));
        line.addAll(ending);
        CliRunner shell =
            CliRunner.of(agent).onScreen().with("NO_COLOR", "1").with("EDITOR", "true");
        shell.run(line.toArray(String[]::new));
        shells.add(shell);
      }
    }
    return shells;
  }

  @Test
  void aPipeGetsEscapedTextAndExactJson() {
    String body = JsonWriter.compact(List.of(entry()));
    try (var agent = new FakeAgent().otherwise(200, body)) {
      CliRunner shell = CliRunner.of(agent);
      shell.run("acl", "policy", "list");
      assertThat(shell.out()).contains("\\nFORGED").doesNotContainPattern(CONTROL);
      shell.run("acl", "policy", "list", "-format=json");
      assertThat(shell.out()).contains(JsonWriter.compact(TEXT));
    }
  }

  @ParameterizedTest
  @CsvSource({"kv put, 200", "kv delete, 200", "kv get, 404", "kv delete, 500"})
  void aKeyForgesNoLineOfAMessage(String command, int status) {
    try (var agent = new FakeAgent().otherwise(status, status == 200 ? "true" : "")) {
      CliRunner shell = CliRunner.of(agent);
      shell.run((command + " a\nFORGED").split(" "));
      assertThat(shell.out() + shell.err()).contains("a\\nFORGED").doesNotContain("\nFORGED");
    }
  }

  @Test
  void streamedDataIsEscapedOnATerminalOnly() throws IOException {
    for (boolean screen : List.of(true, false)) {
      var out = new ByteArrayOutputStream();
      var terminal = new Terminal(Map.of(), InputStream.nullInputStream(), out, out);
      terminal.setScreen(screen);
      terminal.dataLines().write("ü\u009b\n".getBytes(StandardCharsets.UTF_8));
      assertThat(out.toString(StandardCharsets.UTF_8))
          .isEqualTo(screen ? "ü\\u009b\n" : "ü\u009b\n");
    }
  }

  @Test
  void escapesTheLogOfAnAgent() {
    try (var agent = new FakeAgent().otherwise(200, "a\033c\nb\n")) {
      CliRunner shell = CliRunner.of(agent);
      shell.run("monitor");
      assertThat(shell.out()).startsWith("a\\u001bc\nb\n");
    }
  }

  @Test
  void alertSetupQuotesForHcl() {
    try (var agent = new FakeAgent().otherwise(401, "ACL support disabled")) {
      CliRunner shell = CliRunner.of(agent);
      shell.run("alert", "setup", "-url=http://" + agent.address() + "/${a");
      assertThat(shell.out()).contains("/\\u0024{a\"");
    }
  }

  @Test
  void aSuggestedCommandKeepsAKeyApartFromOptions() {
    try (var agent = new FakeAgent().otherwise(200, "true")) {
      CliRunner shell = CliRunner.of(agent);
      shell.run("kv", "put", "--", "-http-addr=x@y");
      assertThat(shell.err()).contains("consul kv delete -- -http-addr=x@y\n");
    }
  }

  @Test
  void aCellForgesNoRowAndNoColumn() {
    assertThat(new Columns().row("a  b", "c\nd\te").row("f", "g").toString())
        .isEqualTo("a \\u0020b  c\\nd\\te\nf          g");
  }
}

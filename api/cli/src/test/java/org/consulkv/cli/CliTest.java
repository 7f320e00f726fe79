package org.consulkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.cli.agent.AgentRuntime.Setting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CliTest {
  private final CliRunner shell = new CliRunner();

  @ParameterizedTest
  @ValueSource(strings = {"version", "-version", "--version"})
  void printsTheVersion(String word) {
    assertThat(shell.run(word)).isZero();
    assertThat(shell.out())
        .startsWith("Consul v1.2.3\nconsul-kv 0.4.5 (commit abc)\nProtocol 2 spoken by default");
  }

  @Test
  void printsOnlyTheLinesOfConsulForTheShortOption() {
    assertThat(shell.run("-v")).isZero();
    assertThat(shell.out()).startsWith("Consul v1.2.3\nProtocol 2 spoken by default");
  }

  @Test
  void printsTheVersionAsJson() {
    shell.run("version", "-format=json");
    assertThat(shell.out())
        .contains("\"Version\":\"1.2.3\"")
        .contains("\"Revision\":\"abc\"")
        .contains("\"Product\":\"consul-kv\",\"Release\":\"0.4.5\",\"Commit\":\"abc\"");
    assertThat(shell.run("version", "-format=bogus")).isEqualTo(1);
    assertThat(shell.err()).isEqualTo("Unknown format: bogus\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-h", "-help", "--help"})
  void printsRequestedHelpOnStandardOutput(String word) {
    assertThat(shell.run(word)).isZero();
    assertThat(shell.out()).contains("Commands:\n  acl ");
    assertThat(shell.run("kv", word)).isZero();
    assertThat(shell.out()).contains("  get        Reads");
    assertThat(shell.run("kv", "get", "some-key", word)).isZero();
    assertThat(shell.out()).startsWith("Usage: consul kv get [options] [KEY]\n");
  }

  @Test
  void printsHelpOnStandardErrorForUnknownCommands() {
    assertThat(shell.run()).isEqualTo(127);
    assertThat(shell.run("nosuchcommand")).isEqualTo(127);
    assertThat(shell.err()).contains("Commands:\n  acl ");
    assertThat(shell.run("kv")).isEqualTo(1);
    assertThat(shell.run("kv", "nosuch")).isEqualTo(1);
    assertThat(shell.err()).contains("Commands:\n  bind ");
    assertThat(shell.out()).isEmpty();
  }

  @Test
  void namesAnUnknownCommandAndTheNearestOne() {
    assertThat(shell.run("memebrs")).isEqualTo(127);
    assertThat(shell.err())
        .startsWith("Error: unknown command \"memebrs\"; did you mean \"members\"?\n\nUsage: ");
    assertThat(shell.run("kv", "gte", "color")).isEqualTo(1);
    assertThat(shell.err())
        .startsWith("Error: unknown command \"gte\"; did you mean \"get\"?\n\nUsage: consul kv ");
    assertThat(shell.run("frobnicate", "proxy")).isEqualTo(127);
    assertThat(shell.err()).startsWith("Error: unknown command \"frobnicate\"\n\nUsage: ");
  }

  @Test
  void printsOnlyTheHelpIfNoCommandIsNamed() {
    assertThat(shell.run("kv")).isEqualTo(1);
    assertThat(shell.err()).startsWith("Usage: consul kv ");
    assertThat(shell.run("kv", "-recurse")).isEqualTo(1);
    assertThat(shell.err()).startsWith("Usage: consul kv ");
  }

  @Test
  void printsTheFlagsAfterAnUnknownFlag() {
    assertThat(shell.run("kv", "get", "-nosuch", "x")).isEqualTo(1);
    assertThat(shell.err())
        .startsWith("flag provided but not defined: -nosuch\nUsage: consul kv get ")
        .contains("\n  -base64 ");
  }

  @Test
  void reportsCommandsThatAreNotAvailable() {
    assertThat(shell.run("exec", "uptime")).isEqualTo(1);
    assertThat(shell.err()).contains("not available");
    assertThat(shell.run("connect", "proxy")).isEqualTo(1);
    assertThat(shell.err())
        .isEqualTo(
            "Error: \"consul connect proxy\" is not available: consul-kv excludes this feature\n");
  }

  @Test
  void passesFlagsToTheAgent() {
    assertThat(
            shell.run(
                "agent",
                "-node",
                "n1",
                "-config-file=a",
                "-config-dir=b",
                "-config-file=c",
                "-dev"))
        .isZero();
    assertThat(shell.node().settings)
        .containsExactly(
            new Setting("node", "n1"),
            new Setting("config-file", "a"),
            new Setting("config-dir", "b"),
            new Setting("config-file", "c"),
            new Setting("dev", "true"));
    assertThat(shell.run("agent", "-dev", "extra")).isEqualTo(1);
    assertThat(shell.err()).isEqualTo("==> Unexpected extra arguments: [extra]\n");
    assertThat(shell.run("agent", "-nosuch")).isEqualTo(1);
    assertThat(shell.err())
        .endsWith("==> error parsing flags: flag provided but not defined: -nosuch\n");
  }

  @Test
  void validatesTheConfigurationWithTheAgent() {
    assertThat(shell.run("validate", "x.json")).isZero();
    assertThat(shell.out()).isEqualTo("Configuration is valid!\n");
    shell.node().warnings = List.of("first warning", "second warning");
    assertThat(shell.run("validate", "x.json")).isZero();
    assertThat(shell.out()).isEqualTo("Configuration is valid!\n");
    assertThat(shell.err()).isEqualTo("first warning\nsecond warning\n");
    shell.run("validate", "-quiet", "x.json");
    assertThat(shell.out()).isEmpty();
    assertThat(shell.err()).isEmpty();
    shell.node().problem = "data_dir cannot be empty";
    assertThat(shell.run("validate", "x.json")).isEqualTo(1);
    assertThat(shell.err()).isEqualTo("Config validation failed: data_dir cannot be empty\n");
  }
}

package org.consulkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.cli.agent.AgentRuntime.Setting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
    assertThat(shell.err()).contains("The commands are acl, ");
    assertThat(shell.run("kv")).isEqualTo(1);
    assertThat(shell.run("kv", "nosuch")).isEqualTo(1);
    assertThat(shell.err()).contains("The commands are bind, ");
    assertThat(shell.out()).isEmpty();
  }

  @Test
  void namesAnUnknownCommandAndTheNearestOne() {
    assertThat(shell.run("memebrs")).isEqualTo(127);
    assertThat(shell.err())
        .startsWith("Error: unknown command \"memebrs\"\nHint: Did you mean \"consul members ");
    assertThat(shell.run("kv", "gte", "color")).isEqualTo(1);
    assertThat(shell.err())
        .startsWith("Error: unknown command \"gte\"\nHint: Did you mean \"consul kv get ");
    assertThat(shell.run("frobnicate", "proxy")).isEqualTo(127);
    assertThat(shell.err())
        .startsWith("Error: unknown command \"frobnicate\"\nHint: The commands are acl, ");
  }

  @Test
  void printsOnlyTheHelpIfNoCommandIsNamed() {
    assertThat(shell.run("kv")).isEqualTo(1);
    assertThat(shell.err()).startsWith("Usage: consul kv ");
  }

  @Test
  void listsTheFlagsAfterAnUnknownFlag() {
    assertThat(shell.run("kv", "get", "-nosuch", "x")).isEqualTo(1);
    assertThat(shell.err())
        .startsWith("flag provided but not defined: -nosuch\nUsage: consul kv get ")
        .contains(" -base64 ", "consul kv get -help");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          get color                   | "consul kv get
          put a b                     | "consul kv put
          set a b                     | "consul kv put
          status                      | "consul doctor
          services list               | "consul catalog services
          service register            | "consul services register
          get nodes                   | "consul catalog nodes
          raft list-peers             | "consul operator raft list-peers
          operator raft peers         | "consul operator raft list-peers
          acl create token            | "consul acl token create
          acl policies list           | "consul acl policy list
          snapshot create f           | "consul snapshot save
          kv frobnicate               | The commands are bind, cp, delete
          -http-addr=x kv get a       | options come after
          kv -recurse get             | options come after
          kv get --prefix app         | Did you mean -recurse?
          kv get -o json a            | Did you mean -format=FORMAT?
          kv get -dc dc1 a            | Did you mean -datacenter=NAME?
          members --http_addr=x       | Did you mean -http-addr=ADDRESS?
          acl token create -policy p  | Did you mean -policy-name=NAME?
          services register -port=x   | -port=N: Port on which
          kv get -recurse true app    | after an equals sign
          kv export app file          | Usage: consul kv export
          acl policy read p           | -name=NAME
          catalog services payments   | consul catalog service SERVICE
          services deregister web     | -id=web
          services register web       | -name=web
          kv import config.yaml       | consul kv sync -expand
          kv import app.json          | @app.json
          kv put -file=f k            | @FILE
          kv put k -file f            | @FILE
          kv export a b.json          | >
          lock -timeout=7d l true     | 168h
          keyring list                | option -list
          agent dev                   | option -dev
          maint on                    | option -enable
          lock l --ttl=10s true       | options come before PREFIX
          snapshot save ./            | is a directory
          lock jobs/nightly           | Example: consul lock
          kv put k v --ttl 60         | -ttl=60s
          kv get -rev=2 k             | A POINT is
          kv copy a b                 | consul kv cp
          maint -enable -reason a b   | Put quotes
          acl policy create p -meta   | Pass all values as options
          kv expire k 60s             | -ttl=60s
          kv get app/ --keys-only     | Did you mean -keys?
          kv put k v --expire=5s      | Did you mean -ttl
          services register -tags=a   | Repeat the option
          watch -type=key -prefix=a   | -type=keyprefix
          acl token delete ci         | consul acl token list
          members -insecure           | CONSUL_HTTP_SSL_VERIFY
          watch app/color             | consul kv watch
          services register -name=w 80 | -port=
          services register -check=x  | consul services run
          watch -type=keys            | keyprefix
          watch -type=service         | -service=
          members -http-addr=127.0.0.1:8302 | port 8500
          """)
  void correctsAMistakeInAFewLines(String line, String correction) {
    assertThat(shell.run(line.split(" "))).isNotZero();
    assertThat(shell.errWithExamples()).contains(correction);
    assertThat(shell.errWithExamples().lines()).hasSizeLessThanOrEqualTo(8);
    assertThat(shell.out()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"maint -enable web", "leave node2", "operator raft transfer-leader s2"})
  void refusesAnArgumentThatWouldSeemToNarrowAChange(String line) {
    assertThat(shell.run(line.split(" "))).isEqualTo(1);
    assertThat(shell.err()).startsWith("Too many arguments (expected 0, got 1)\n");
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
    assertThat(shell.err()).startsWith("==> Unexpected extra arguments: [extra]\n");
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

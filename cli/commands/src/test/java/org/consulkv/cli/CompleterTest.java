package org.consulkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.protocol.json.JsonWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompleterTest {
  private final CliRunner shell = new CliRunner();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          'consul k'                           | keygen keyring kv
          'consul  operator raft  re'          | recover remove-peer
          'consul tls '                        | ca cert
          'consul connect envoy '              | pipe-bootstrap
          'consul -auto'                       | -autocomplete-install -autocomplete-uninstall
          'consul kv -'                        | -help
          'consul kv put -t'                   | -tcp -timeout -tls-skip-verify -ttl -tls-server-name -token -token-file
          'consul kv put --tt'                 | --ttl
          'consul agent -node a -dev -secu'    | -secure -secure-dns-san -secure-ip-san -secure-join
          'consul maint -reason="a b" -en'     | -enable
          'consul maint -reason -en'           | ''
          'consul kv put -ttl=1'               | ''
          'consul kv put key -'                | ''
          'consul lock -- -'                   | ''
          'consul kv put key '                 | ''
          'consul hel'                         | help
          'consul help kv l'                   | locks ls
          'consul nosuch '                     | ''
          'consul'                             | ''
          """)
  void completesTheLastWord(String line, String candidates) {
    assertThat(shell.with("COMP_LINE", line).run()).isZero();
    assertThat(shell.out().strip().replace('\n', ' ')).isEqualTo(candidates);
    assertThat(shell.err()).isEmpty();
  }

  @Test
  void completesAtTheCursorWithTheArgumentsOfBash() {
    shell.with("COMP_LINE", "consul kv hi app/color").with("COMP_POINT", "12");
    assertThat(shell.run("consul", "hi", "kv")).isZero();
    assertThat(shell.out()).isEqualTo("history\n");
  }

  @Test
  void runsCommandsThatTheCompletionOfAnotherProgramCalls() {
    assertThat(shell.with("COMP_LINE", "deploy k").run("version")).isZero();
    assertThat(shell.out()).startsWith("Consul v");
    assertThat(shell.run("-v")).isZero();
    assertThat(shell.out()).startsWith("Consul v");
  }

  @Test
  void completesKeysThatAreHarmlessInAShell() {
    try (var agent = new FakeAgent()) {
      agent.on(
          "GET /v1/kv/a/?keys=&limit=5000&separator=%2F",
          200,
          JsonWriter.compact(
              List.of(
                  "a/$(id)", "a/*", "a/;x", "a/`id`", "a/b", "a/c/", "a/d\n", "a/e f", "a/\033c")));
      for (String command : List.of("get %s", "edit %s", "ls %s", "watch %s", "sync %s dir")) {
        shell
            .with(
                "COMP_LINE",
                "consul kv " + command.replace("%s", "-http-addr=" + agent.address()) + " a/")
            .run();
        assertThat(shell.out()).as(command).isEqualTo("a/b\na/c/\n");
      }
    }
  }

  @Test
  void offersNoKeysOfAnIncompleteListOrAfterAFailure() {
    try (var agent = new FakeAgent()) {
      String request = "GET /v1/kv/a?keys=&limit=5000&separator=%2F";
      agent
          .on(request, 200, "[\"ab\"]", "X-Consul-Next-Cursor: x")
          .on(request, 403, "denied")
          .onBytes(request, "");
      shell.with("CONSUL_HTTP_ADDR", agent.address()).with("COMP_LINE", "consul kv get a");
      for (int i = 0; i < 3; i++) {
        assertThat(shell.run()).isZero();
        assertThat(shell.out() + shell.err()).isEmpty();
      }
      assertThat(agent.requests()).containsOnly(request);
    }
  }
}

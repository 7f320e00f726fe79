package org.consulkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The differences between the output on a terminal and in a pipe.
class ScreenOutputTest {
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void coloursOnlyTheStatusAndOnlyOnATerminalWithoutNoColor() {
    agent.on("GET /v1/kv-health/?recurse=", 200, "[{\"Key\":\"passing\",\"Status\":\"critical\"}]");
    shell.run("kv", "health");
    String plain = shell.out();
    assertThat(plain).contains("critical").doesNotContain("\033");
    shell.onScreen().run("kv", "health");
    assertThat(shell.out()).isEqualTo(plain.replace("critical", "\033[31mcritical\033[0m"));
    shell.with("NO_COLOR", "1").run("kv", "health");
    assertThat(shell.out()).isEqualTo(plain);
  }

  @ParameterizedTest
  @ValueSource(strings = {"get", "delete"})
  void recognizesAFolderWithoutItsSlashOnlyOnATerminal(String verb) {
    agent
        .on("DELETE /v1/kv/app", 200, "true")
        .on("DELETE /v1/kv/other", 200, "true")
        .on("GET /v1/kv/app/?keys=&limit=2000&separator=%2F", 200, "[\"app/a\"]")
        .on(
            "GET /v1/kv/other/?keys=&limit=2000&separator=%2F",
            404, "", "X-Consul-Default-Acl-Policy: deny");
    shell.run("kv", verb, "app");
    assertThat(agent.requests()).hasSize(1);
    shell.onScreen().run("kv", verb, "app");
    assertThat(shell.err()).contains("Hint: app/ is a folder", "-recurse");
    shell.run("kv", verb, "other");
    assertThat(shell.err()).doesNotContain("Hint");
  }

  @Test
  void aValueControlsATerminalOnlyWithRaw() {
    agent.on("GET /v1/kv/a", 200, "[{\"Key\":\"a\",\"Value\":\"G2M=\"}]");
    shell.run("kv", "get", "a");
    assertThat(shell.out()).isEqualTo("\033c\n");
    shell.onScreen().run("kv", "get", "a");
    assertThat(shell.out()).isEqualTo("\\u001bc\n");
    shell.run("kv", "get", "-raw", "a");
    assertThat(shell.out()).isEqualTo("\033c");
  }
}

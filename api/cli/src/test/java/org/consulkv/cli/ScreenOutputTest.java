package org.consulkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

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

package org.consulkv.mesh.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigCommandsTest {
  private static final String ENTRY = "{\"kind\":\"service-defaults\",\"name\":\"a b\"}";

  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void writesAFile(@TempDir Path folder) throws IOException {
    agent.on("PUT /v1/config", 200, "true\n");
    Path file = Files.writeString(folder.resolve("web"), ENTRY);
    assertThat(shell.run("config", "write", file.toString())).isZero();
    assertThat(shell.out()).isEqualTo("Config entry written: service-defaults/a b\n");
    assertThat(agent.requests()).containsExactly("PUT /v1/config " + ENTRY);
  }

  @Test
  void failsIfTheEntryHasAnotherIndex() {
    agent.on("PUT /v1/config?cas=7", 200, "false");
    assertThat(shell.input(ENTRY).run("config", "write", "-cas", "-modify-index=7", "-")).isOne();
    assertThat(shell.err()).contains("service-defaults/a b", "ModifyIndex");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "[]", "{", "web", "{\"name\":\"x\"}"})
  void refusesInvalidEntries(String input) {
    assertThat(shell.input(input).run("config", "write", "-")).isOne();
    assertThat(shell.err()).contains("Failed to decode config entry input: ");
    assertThat(agent.requests()).isEmpty();
  }

  @Test
  void readsListsAndDeletes() {
    agent
        .on("GET /v1/config/mesh/mesh", 200, "{\"Kind\":\"mesh\",\"ModifyIndex\":7}")
        .on("GET /v1/config/mesh", 200, "[{\"Kind\":\"mesh\"}]")
        .on("GET /v1/config/service-defaults", 200, "[{\"Name\":\"a\"},{\"Name\":\"b\"}]")
        .on("DELETE /v1/config/mesh/mesh", 200, "{}");
    assertThat(shell.run("config", "read", "-kind=mesh", "-name=mesh")).isZero();
    assertThat(shell.out()).isEqualTo("{\n    \"Kind\": \"mesh\",\n    \"ModifyIndex\": 7\n}\n");
    assertThat(shell.run("config", "list", "-kind=service-defaults")).isZero();
    assertThat(shell.out()).isEqualTo("a\nb\n");
    assertThat(shell.run("config", "list", "-kind=mesh")).isZero();
    assertThat(shell.out()).isEqualTo("mesh\n");
    assertThat(shell.run("config", "delete", "-kind=mesh", "-name=mesh")).isZero();
    assertThat(shell.out()).isEqualTo("Config entry deleted: mesh/mesh\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"read", "delete"})
  void requiresKindAndName(String command) {
    assertThat(shell.run("config", command)).isOne();
    assertThat(shell.err()).isEqualTo("Must specify the -kind parameter\n");
    assertThat(shell.run("config", command, "-kind=mesh")).isOne();
    assertThat(shell.err()).isEqualTo("Must specify the -name parameter\n");
  }
}

package org.consulkv.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PercentEncodingTest {
  static List<List<String>> commandsThatRead() {
    return List.of(
        List.of("kv", "get", "/my/a"),
        List.of("kv", "get", "-recurse", "/my/a"),
        List.of("kv", "get", "-keys", "/my/a"),
        List.of("kv", "export", "/my/a"),
        List.of("kv", "delete", "/my/a"),
        List.of("kv", "delete", "-recurse", "/my/a"),
        List.of("watch", "-type=key", "-key=/my/a"),
        List.of("watch", "-type=keyprefix", "-prefix=/my/a"));
  }

  @ParameterizedTest
  @MethodSource("commandsThatRead")
  void removesTheLeadingSlashOfAKey(List<String> command) {
    try (FakeAgent agent = new FakeAgent().on("GET /v1/agent/services", 200, "{}")) {
      CliRunner.of(agent).run(command.toArray(new String[0]));
      assertThat(agent.requests())
          .filteredOn(request -> request.contains("/v1/kv/"))
          .isNotEmpty()
          .allMatch(request -> request.contains("/v1/kv/my/a"));
    }
  }
}

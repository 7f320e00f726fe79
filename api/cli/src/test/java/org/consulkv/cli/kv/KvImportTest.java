package org.consulkv.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KvImportTest {
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"value\"}",
        "{\"key\":\"a\",\"flags\":0,\"value\":\"eA==\"}",
        "null",
        "7",
        "\"a\"",
        "[\"a\"]",
        "[null]",
        "[{}]",
        "[{\"value\":\"eA==\"}]",
        "[{\"key\":7,\"value\":\"eA==\"}]",
        "[{\"key\":\"a\",\"value\":7}]",
        "[{\"key\":\"a\",\"flags\":\"7\"}]",
        "[{\"key\":\"a\",\"flags\":-1}]",
        "[{\"key\":\"a\",\"flags\":1.5}]",
        "[{\"key\":\"a\",\"flags\":18446744073709551616}]",
        "[{\"key\":\"a\",\"value\":\"eA==\"},{\"b\":\"eA==\"}]",
      })
  void writesNothingIfTheFormatIsInvalid(String data) {
    assertThat(shell.run("kv", "import", data)).isEqualTo(1);
    assertThat(shell.err())
        .startsWith("Cannot unmarshal data: expected a list as \"consul kv export\" prints it");
    assertThat(agent.requests()).isEmpty();
  }
}

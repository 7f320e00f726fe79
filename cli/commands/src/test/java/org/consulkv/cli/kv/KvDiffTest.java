package org.consulkv.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.folder.LineDiff;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KvDiffTest {
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void printsOnlyTheLinesThatDiffer() {
    assertThat(LineDiff.of(List.of("a", "b", "c", "d", "e"), List.of("a", "x", "c", "e", "f")))
        .containsExactly("-b", "+x", "-d", "+f");
    assertThat(LineDiff.of(List.of("a", "a"), List.of("a"))).containsExactly("-a");
  }

  @Test
  void replacesLargeTextsCompletely() {
    assertThat(LineDiff.of(Collections.nCopies(100_000, "a"), Collections.nCopies(100_000, "b")))
        .hasSize(200_000);
  }

  @Test
  void explainsWhyTheHistoryIsNotAvailable() {
    agent.on("GET /v1/kv/foo?at=3", 410, "too old");
    assertThat(shell.run("kv", "diff", "-from=3", "foo")).isOne();
    assertThat(shell.err()).contains("410", "too old");
  }

  @ParameterizedTest
  @CsvSource({
    "-bogus a b, 2",
    "-exclude x -bogus a/ b/, 2",
    "-format=xml a b, 2",
    "-- a// -b, 2",
    "-bogus a, 1",
    "-format=xml a, 1",
    "a -from 5m, 1"
  })
  void failsAsDiffDoesOnlyWithTwoNames(String line, int status) {
    assertThat(shell.run(("kv diff " + line).split(" "))).isEqualTo(status);
  }
}

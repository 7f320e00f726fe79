package org.consulkv.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.protocol.json.JsonWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KvLsTest {
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void printsEachFolderOnce() {
    agent.on(
        "GET /v1/kv/?keys=",
        200,
        JsonWriter.compact(List.of("a", "a-b", "a/", "a/b/c", "a/b/d", "a/x\ny", "b/b/c")));
    assertThat(shell.run("kv", "ls")).isZero();
    assertThat(shell.out().lines())
        .containsExactly(
            "a", "a-b", "a/", "  b/", "    c", "    d", "  \"x\\ny\"", "b/", "  b/", "    c");
  }

  @Test
  void printsALargeFolderCompletely() {
    List<String> names = IntStream.range(100_000, 200_000).mapToObj(i -> "a/" + i).toList();
    agent.on("GET /v1/kv/a/?keys=", 200, JsonWriter.compact(names));
    assertThat(shell.run("kv", "ls", "a/")).isZero();
    assertThat(shell.out()).hasLineCount(100_001).endsWith("\n  199999\n");
  }
}

package org.consulkv.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KvEditTest {
  private static final String WRITE = "PUT /v1/kv/a?cas=5&flags=7&ttl=1h";

  @TempDir Path folder;
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  private int edit(String key, String editor) {
    agent.on(
        "GET /v1/kv/a?details=",
        200,
        "[{\"Key\":\"a\",\"Value\":\"b2xk\",\"Flags\":7,\"ModifyIndex\":5,\"TTL\":\"1h\"}]");
    return shell.with("TMPDIR", folder.toString()).with("EDITOR", editor).run("kv", "edit", key);
  }

  @Test
  void keepsFlagsAndTtlAndLeavesNoFile() {
    agent.on(WRITE, 200, "true");
    assertThat(edit("a", "echo backup >\"$1~\"; echo new >")).as(shell::err).isZero();
    assertThat(agent.requests()).endsWith(WRITE + " new");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void createsAMissingKey() {
    agent.on("PUT /v1/kv/b?cas=0", 200, "true");
    assertThat(edit("b", "printf '1\\n2\\n' >")).isZero();
    assertThat(agent.requests()).endsWith("PUT /v1/kv/b?cas=0 1\n2\n");
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "echo >>, 0", "false, 1"})
  void writesAndKeepsNothingWithoutAChange(String editor, int status) {
    assertThat(edit("a", editor)).isEqualTo(status);
    assertThat(agent.requests()).noneMatch(request -> request.startsWith("PUT"));
    assertThat(folder).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "200, false, echo new >",
    "403, Permission denied, echo new >",
    "200, true, echo new >$1; false"
  })
  void keepsAnEditThatWasNotWrittenInAPrivateFile(int status, String answer, String editor)
      throws IOException {
    agent.on(WRITE, status, answer);
    assertThat(edit("a", editor)).isOne();
    Path kept = Path.of(shell.err().replaceAll("(?s).*kept in (\\S+).*", "$1"));
    assertThat(kept).hasContent("new");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(kept)))
        .isEqualTo("rw-------");
  }
}

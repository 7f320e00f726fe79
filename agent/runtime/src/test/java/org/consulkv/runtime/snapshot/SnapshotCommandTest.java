package org.consulkv.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.consulkv.config.cluster.RaftConfig.SnapshotCommandConfig;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class SnapshotCommandTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir Path folder;
  private Path file;

  @BeforeEach
  void writeSnapshot() throws IOException {
    file = Files.writeString(folder.resolve("a b.snap"), "the state\n");
  }

  @Test
  void passesTheSnapshotAsArgumentsVariablesAndInput() throws IOException {
    shell(MINUTE, "(cat; echo \"$1|$2|$CONSUL_SNAPSHOT_FILE|$CONSUL_SNAPSHOT_NAME\") >seen")
        .run(file);
    assertThat(folder.resolve("seen"))
        .hasContent("the state\n" + file + "|remote:a b.snap|" + file + "|a b.snap");
  }

  @Test
  void reportsStandardErrorButNeitherArgumentsNorStandardOutput() {
    assertThatThrownBy(
            () -> shell(MINUTE, "cat; printf 'access\\ndenied\\n' >&2; exit 3").run(file))
        .hasMessage("the command exited with status 3: access denied");
  }

  @Test
  void reportsOnlyTheEndOfALongOutput() {
    assertThatThrownBy(() -> shell(MINUTE, "seq 200000; seq 200000 >&2; exit 1").run(file))
        .message()
        .endsWith("199999 200000")
        .hasSizeLessThan(600);
  }

  @Test
  void killsOrphansAndOtherProcessGroupsAfterTheTimeout() throws IOException {
    String script = "(sleep 600 & echo $! >pids); setsid sleep 600 & echo $! >>pids; wait";
    assertThatThrownBy(() -> shell(Duration.ofSeconds(3), script).run(file))
        .hasMessage("the command timed out after 3s");
    awaitEndOfProcesses(2);
  }

  @Test
  void killsWhatASuccessfulProgramLeavesBehind() throws IOException {
    shell(MINUTE, "sleep 600 & echo $! >pids").run(file);
    awaitEndOfProcesses(1);
  }

  @Test
  void killsTheProgramWhenClosed() throws IOException {
    SnapshotCommand command = shell(MINUTE, "sleep 600 & echo $! >pids; touch started; wait");
    Thread.ofPlatform()
        .start(() -> {
          Await.until(() -> Files.exists(folder.resolve("started")));
          command.close();
        });
    assertThatThrownBy(() -> command.run(file)).hasMessageContaining("status 137");
    awaitEndOfProcesses(1);
  }

  private SnapshotCommand shell(Duration timeout, String script) {
    return new SnapshotCommand(
        new SnapshotCommandConfig(
            List.of(
                "sh", "-c", "cd \"$0\"; " + script, folder.toString(), "{file}", "remote:{name}"),
            timeout));
  }

  /// A process that has ended has no command, even if no parent collects its status.
  private void awaitEndOfProcesses(int count) throws IOException {
    List<String> pids = Files.readAllLines(folder.resolve("pids"));
    assertThat(pids).hasSize(count);
    for (String pid : pids) {
      Await.until(
          () -> ProcessHandle.of(Long.parseLong(pid)).flatMap(it -> it.info().command()).isEmpty());
    }
  }
}

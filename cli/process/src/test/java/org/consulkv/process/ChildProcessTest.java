package org.consulkv.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// All processes of a program share the lock of a file, which is free when the last one has ended.
@EnabledOnOs(OS.LINUX)
@ProcessTier
class ChildProcessTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void stopsAProcessThatStartsAfterTheSignal() throws Exception {
    assertNothingSurvives("trap 'sleep 60 & exit' TERM; touch up; sleep 60 & wait", 5000);
  }

  @Test
  void stopsProcessesThatHaveLeftTheirParentOrEnvironment() throws Exception {
    assertNothingSurvives("(setsid sleep 60 &); env -i sh -c ': >up; sleep 60' & wait", 5000);
  }

  @Test
  void killsProcessesThatIgnoreTheSignalAndStartMore() throws Exception {
    assertNothingSurvives("trap '' TERM; touch up; while sleep 0.01; do (sleep 60 &); done", 100);
  }

  private void assertNothingSurvives(String script, long graceMillis)
      throws IOException, InterruptedException {
    String whole = "cd " + folder + "; exec 9>lock >/dev/null 2>&1; flock 9; " + script;
    try (var child = ChildProcess.start(List.of("sh", "-c", whole), System.getenv(), false)) {
      Await.until(() -> Files.exists(folder.resolve("up")));
      child.terminate(Duration.ofMillis(graceMillis));
    }
    var free = new ProcessBuilder("flock", "-w", "10", folder.resolve("lock").toString(), "true");
    assertThat(free.start().waitFor()).isZero();
  }
}

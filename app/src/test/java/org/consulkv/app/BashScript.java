package org.consulkv.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs scripts of Bash with the distribution on the path.
final class BashScript {
  /// `await` waits for a condition.
  private static final String FUNCTIONS =
      """
      set -eo pipefail
      trap 'kill -9 $(jobs -p) 2>/dev/null || :' EXIT
      await() {
        local end=$((SECONDS + 90))
        while ((SECONDS < end)); do "$@" 2>/dev/null && return; sleep 0.1; done
        echo "timed out: $*"; return 1
      }
      gone() { ! kill -0 "$1"; }
      """;

  private BashScript() {}

  /// Returns both outputs of a script, which must succeed, with one character for each byte.
  ///
  /// @param wrapper a command that runs Bash
  static String run(String script, Path folder, Map<String, String> variables, String... wrapper)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(wrapper));
    command.addAll(List.of("bash", "-c", FUNCTIONS + script));
    var builder = new ProcessBuilder(command).directory(folder.toFile());
    var environment = builder.environment();
    environment.clear();
    environment.put("PATH", System.getProperty("consul.dist") + "/bin:" + System.getenv("PATH"));
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.putAll(variables);
    Path output = folder.resolve("output");
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      boolean succeeded = process.waitFor(230, SECONDS) && process.exitValue() == 0;
      String text = Files.readString(output, ISO_8859_1);
      assertThat(succeeded).as("the script has succeeded: %s", text).isTrue();
      return text;
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}

package org.consulkv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScriptHandlerTest {
  private static final List<String> WORDS =
      List.of("cd / && echo", "$0", "it's; true", "", "|", "cat");

  @Test
  void runsTheShellOfTheEnvironment() {
    assertThat(ScriptHandler.shellCommand(WORDS, Map.of("SHELL", "/usr/bin/zsh")))
        .containsExactly("/usr/bin/zsh", "-c", "cd / && echo $0 'it'\\''s; true' '' | cat");
  }

  @Test
  void runsTheDefaultShellIfTheEnvironmentNamesNone() {
    assertThat(ScriptHandler.shellCommand(WORDS, Map.of())).startsWith("/bin/sh", "-c");
    assertThat(ScriptHandler.shellCommand(WORDS, Map.of("SHELL", ""))).startsWith("/bin/sh", "-c");
  }

  @Test
  void killsAProgramThatExceedsItsTime(@TempDir Path folder) throws IOException {
    List<String> errors = new ArrayList<>();
    ScriptHandler handler =
        new ScriptHandler(
            List.of("/bin/sh", "-c", "tail -f /dev/null"),
            System.getenv(),
            errors::add,
            _ -> {},
            Duration.ofMillis(50));
    try (var result = new WatchResult(folder)) {
      handler.handle("7", result);
    }

    assertThat(handler.hasFailed()).isTrue();
    assertThat(errors).singleElement().asString().contains("killed after");
  }
}

package org.consulkv.cli.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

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
}

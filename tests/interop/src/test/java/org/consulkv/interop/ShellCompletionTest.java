package org.consulkv.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Presses the Tab key in real shells, on a pseudo-terminal of zsh's module `zpty`.
@ProcessTier
class ShellCompletionTest {
  /// Types each line and a tab, then puts `echo` before the line, which saves it in a file.
  private static final String TYPIST =
      """
      zmodload zsh/zpty
      eval $2
      zpty shell $1
      for line in 'operator raft tr' 'kv put -ttl 1s -fe' 'validate ser' 'agent -config-file=ser'; do
        zpty -w shell "consul $line"$'\\t\\C-a''echo >>completed '
      done
      zpty -w shell exit
      zpty -r shell
      """;

  @TempDir Path home;

  @ParameterizedTest
  @CsvSource({
    "bash -i, consul -autocomplete-install",
    "zsh -d -i, consul completion install",
    "bash -i, echo complete -o default -C consul consul >.bashrc"
  })
  void completesCommandsOptionsAndFiles(String shell, String setup)
      throws IOException, InterruptedException {
    Files.writeString(home.resolve(".bashrc"), "");
    Files.writeString(home.resolve(".zshrc"), "bindkey -e\n");
    Files.writeString(home.resolve("server.hcl"), "");
    Path screen = home.resolve("output");
    var builder =
        new ProcessBuilder("zsh", "-f", "-c", TYPIST, "typist", shell, setup)
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(screen.toFile());
    builder.environment().put("HOME", home.toString());
    builder.environment().put("TERM", "xterm");
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().remove("ZDOTDIR");
    builder.environment().put("PATH", DevAgent.program().getParent() + ":" + System.getenv("PATH"));

    Process typist = builder.start();
    try {
      assertThat(typist.waitFor(2, TimeUnit.MINUTES)).as("the shell exits").isTrue();
    } finally {
      typist.destroyForcibly();
    }

    assertThat(home.resolve("completed"))
        .as(Files.readString(screen))
        .hasContent(
            """
            consul operator raft transfer-leader
            consul kv put -ttl 1s -fence
            consul validate server.hcl
            consul agent -config-file=server.hcl
            """);
  }
}

package org.consulkv.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ProcessTier
class ShellWordsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a/-http-addr=x@b",
        "https://a@b",
        "it's $HOME `a` \\ \"*\" !",
        "-a\033[2J%s\\n'ü\u202e1",
        "a\nb\n\n"
      })
  void aShellReadsTheSameWord(String word) throws IOException {
    String quoted = ShellWords.quote(word);
    Process shell = new ProcessBuilder("/bin/sh").start();
    try (OutputStream script = shell.getOutputStream()) {
      script.write(("printf '[%s]' " + quoted).getBytes(UTF_8));
    }

    assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8))
        .isEqualTo("[" + word + "]");
    assertThat(quoted).doesNotContain("\033", "\u202e", "\nb");
  }
}

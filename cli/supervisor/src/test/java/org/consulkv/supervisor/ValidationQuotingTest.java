package org.consulkv.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValidationQuotingTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "test -f {}/a",
        "test -f \"{}/a\"",
        "test -f '{}/a'",
        ": \\\" \"'\" '\"'; test -f {}/a",
        "test \"$(cat {}/a)$(cat \"{}/a\")\" = 11 -a -f \"{}/a\"",
        "test \"`cat {}/a`\" = 1 -a -f {}/a"
      })
  void theFolderArrivesUnchangedInAnyQuotes(String command, @TempDir Path parent) throws Exception {
    var validation = new Validation(command, Duration.ofMinutes(1), Map.of());
    for (String name : List.of("plain", "a b", "web@1", "it's \"$x\" *")) {
      Path folder = Files.createDirectory(parent.resolve(name));
      Files.writeString(folder.resolve("a"), "1");
      assertThat(validation.check(folder)).as(name).isEmpty();
    }
  }
}

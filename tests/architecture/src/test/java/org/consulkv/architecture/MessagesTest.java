package org.consulkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Scripts and alerts match the log lines that [LogMessageStyle] lists.
class MessagesTest {
  @Test
  void everyLineOfConsulIsStillLogged() throws IOException {
    List<String> beginnings =
        LogMessageStyle.CONSUL_LINES.stream().map(line -> '"' + line.split("\\{", 2)[0]).toList();
    List<Path> candidates = new ArrayList<>();
    for (Path file : Repository.sources()) {
      if (file.toString().contains("/src/main/")
          && beginnings.stream().anyMatch(Files.readString(file)::contains)) {
        candidates.add(file);
      }
    }

    String findings =
        StaticAnalysis.findingsOf(
            "LogMessageStyle", candidates, "-XepOpt:" + LogMessageStyle.NO_EXCEPTIONS);

    assertThat(findings)
        .contains(LogMessageStyle.CONSUL_LINES.stream().map(line -> "'" + line + "'").toList());
  }
}

package org.consulkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.testkit.tier.AnalysisTier;
import org.junit.jupiter.api.Test;

/// Rules for texts that [LogMessageStyle] and [ForeignText] do not cover.
@AnalysisTier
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

  @Test
  void noDocCommentStartsWithWhatOrWho() throws IOException {
    Pattern question = Pattern.compile("\\s*(///|/\\*\\*) (What|Who)(ever|m|se)?\\b.*");
    List<String> found = new ArrayList<>();
    for (Path file : Repository.sources()) {
      String previous = "";
      for (String line : Files.readAllLines(file)) {
        if (!previous.strip().startsWith("///") && question.matcher(line).matches()) {
          found.add(file.getFileName() + ": " + line.strip());
        }
        previous = line;
      }
    }
    assertThat(found).isEmpty();
  }
}

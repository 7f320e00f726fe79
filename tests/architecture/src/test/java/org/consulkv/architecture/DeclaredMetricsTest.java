package org.consulkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The compiler ensures that every recorded metric is declared. This test ensures the reverse.
class DeclaredMetricsTest {
  private static final Pattern DECLARATION = Pattern.compile("(?m)^  ([A-Z_0-9]+)\\(");
  private static final Pattern USE = Pattern.compile("(?:Counter|Sample|Gauge)Metric\\.[A-Z_0-9]+");

  @Test
  void everyDeclaredMetricIsRecorded() throws IOException {
    Set<String> declared = new HashSet<>();
    Set<String> used = new HashSet<>();
    for (Path source : Repository.sources()) {
      String type = source.getFileName().toString().replace(".java", "");
      if (type.matches("(Counter|Sample|Gauge)Metric")) {
        DECLARATION
            .matcher(Files.readString(source))
            .results()
            .forEach(name -> declared.add(type + "." + name.group(1)));
      } else if (source.toString().contains("/src/main/")
          && !type.equals("HistoryRecorder")) { // it only reads
        USE.matcher(Files.readString(source)).results().map(MatchResult::group).forEach(used::add);
      }
    }

    assertThat(declared).isNotEmpty().containsExactlyInAnyOrderElementsOf(used);
  }
}

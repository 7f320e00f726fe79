package org.consulkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class MessagesTest {
  /// Names from Go's libraries or from Consul's source, and links to its site, after a quote.
  private static final Pattern FOREIGN =
      Pattern.compile(
          "\".*(strconv\\.|structs\\.|&[a-z]+\\.[A-Z]|Go (struct|value)|interface \\{}|\\[]string"
              + "|unconvertible|consul\\.io)");

  /// Recorded scenarios compare the whole text of its error, which ends with a link.
  private static final String RECORDED = "RequestBudget.java";

  @Test
  void noMessageShowsInternalsOfGoOrLinksToConsul() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : Repository.sources()) {
      if (file.toString().contains("/src/main/") && !file.endsWith(RECORDED)) {
        Files.readAllLines(file).stream()
            .filter(line -> !line.strip().startsWith("//") && FOREIGN.matcher(line).find())
            .forEach(line -> found.add(file.getFileName() + ": " + line.strip()));
      }
    }
    assertThat(found).isEmpty();
  }
}

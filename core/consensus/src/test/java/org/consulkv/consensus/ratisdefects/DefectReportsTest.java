package org.consulkv.consensus.ratisdefects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Keeps docs/internals/ratis.md in step with the tests of this package.
class DefectReportsTest {
  private static final Path PAGE = Path.of("../../docs/internals/ratis.md");
  private static final Path TESTS = Path.of("src/test/java/org/consulkv/consensus/ratisdefects");
  private static final Pattern TEST = Pattern.compile("@Test\\s+void (\\w+)");
  private static final Pattern NAMED_TEST = Pattern.compile("`(\\w+DefectsTest\\.\\w+)`");

  @Test
  void everyTestOfADefectHasARowAndAReport() throws IOException {
    List<String> tests = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(TESTS, "*DefectsTest.java")) {
      for (Path file : files) {
        String prefix = file.getFileName().toString().replace(".java", ".");
        TEST.matcher(Files.readString(file))
            .results()
            .forEach(test -> tests.add(prefix + test.group(1)));
      }
    }
    String page = Files.readString(PAGE);

    assertThat(NAMED_TEST.matcher(page).results().map(name -> name.group(1)))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(tests);
    assertThat(page.lines().filter(line -> line.startsWith("### "))).hasSameSizeAs(tests);
  }
}

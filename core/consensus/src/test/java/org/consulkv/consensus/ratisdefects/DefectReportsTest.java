package org.consulkv.consensus.ratisdefects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Keeps docs/internals/ratis.md in step with the tests of this package.
class DefectReportsTest {
  private static final Path PAGE = Path.of("../../docs/internals/ratis.md");
  private static final Path TESTS = Path.of("src/test/java/org/consulkv/consensus/ratisdefects");
  private static final Pattern NAMED_TEST = Pattern.compile("`(\\w+DefectsTest\\.\\w+)`");

  @Test
  void everyTestOfADefectHasARowAndAReport() throws IOException, ClassNotFoundException {
    List<String> tests = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(TESTS, "*DefectsTest.java")) {
      for (Path file : files) {
        String name = file.getFileName().toString().replace(".java", "");
        Stream.of(Class.forName(getClass().getPackageName() + "." + name).getDeclaredMethods())
            .filter(method -> method.isAnnotationPresent(Test.class))
            .forEach(method -> tests.add(name + "." + method.getName()));
      }
    }
    String page = Files.readString(PAGE);

    assertThat(NAMED_TEST.matcher(page).results().map(name -> name.group(1)))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(tests);
    assertThat(page.lines().filter(line -> line.startsWith("### "))).hasSameSizeAs(tests);
  }
}

package org.consulkv.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class SourceFilesTest {
  private static final int MAX_LINES_OF_CODE = 500;

  /// Blank lines, comments, imports and the package declaration. The start of a line is enough to
  /// recognize them in formatted sources.
  private static final Pattern NO_CODE = Pattern.compile("\\s*($|//|/\\*|\\*|import |package )");

  @Test
  void everyFileIsShort() {
    assertThat(Repository.sources().stream().filter(file -> linesOfCode(file) > MAX_LINES_OF_CODE))
        .as("files with more than %d lines of code", MAX_LINES_OF_CODE)
        .isEmpty();
  }

  /// An unlimited `String.split` of a caller's text can exhaust the heap. The package `openapi` is
  /// exempt, because it splits only our own names.
  @Test
  void theHttpApiSplitsTextWithALimitOrWithSplitter() {
    Pattern unlimited = Pattern.compile("\\.split\\(\\s*\"[^\"]*\"(,\\s*(-1|0))?\\)");

    assertThat(Repository.sources())
        .filteredOn(
            source -> source.toString().matches(".*/(api/http/src/main|src/main/.*/routes)/.*"))
        .filteredOn(source -> !source.toString().contains("/openapi/"))
        .noneMatch(source -> unlimited.matcher(text(source)).find());
  }

  @Test
  void everyPackageIsNullMarked() {
    assertThat(
            Repository.sources().stream()
                .map(Path::getParent)
                .distinct()
                .filter(
                    folder -> !text(folder.resolve("package-info.java")).contains("@NullMarked"))
                .filter(folder -> !isTestOfMarkedPackage(folder)))
        .as("packages without @NullMarked in package-info.java")
        .isEmpty();
  }

  /// A test is in the package of the code that it tests, whose `package-info.java` applies to both.
  private static boolean isTestOfMarkedPackage(Path folder) {
    Path main = Repository.mainCounterpart(folder);
    return !main.equals(folder) && text(main.resolve("package-info.java")).contains("@NullMarked");
  }

  private static long linesOfCode(Path file) {
    return text(file).lines().filter(line -> !NO_CODE.matcher(line).lookingAt()).count();
  }

  private static String text(Path file) {
    try {
      return Files.exists(file) ? Files.readString(file, UTF_8) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

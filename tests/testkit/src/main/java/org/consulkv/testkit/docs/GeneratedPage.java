package org.consulkv.testkit.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/// Keeps a page of the reference equal to the text that a test generates from the code.
public final class GeneratedPage {
  /// Compares a page with its generated text. With `-Dgenerate=true`, writes the page instead.
  ///
  /// @throws AssertionError if they differ, with the first line that does
  public static void check(Path page, String expected) throws IOException {
    if (Boolean.getBoolean("generate")) {
      Files.writeString(page, expected);
    }
    List<String> found = Files.exists(page) ? Files.readAllLines(page) : List.of();
    List<String> wanted = expected.lines().toList();
    for (int i = 0; i < Math.max(found.size(), wanted.size()); i++) {
      if (!line(found, i).equals(line(wanted, i))) {
        throw new AssertionError(
            String.format(
                Locale.ROOT,
                "%s:%d is out of date. Run this test with -Dgenerate=true.%npage: %s%ncode: %s",
                page.normalize(),
                i + 1,
                line(found, i),
                line(wanted, i)));
      }
    }
  }

  private static String line(List<String> lines, int index) {
    return index < lines.size() ? lines.get(index) : "(end of the page)";
  }

  private GeneratedPage() {}
}

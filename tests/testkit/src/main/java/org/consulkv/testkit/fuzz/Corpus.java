package org.consulkv.testkit.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The files in `tests/fuzz/corpus`, which have one input on each line.
public final class Corpus {
  private static final Pattern ESCAPE = Pattern.compile("\\\\x([0-9a-f]{2})");
  private static final Pattern NEEDS_ESCAPE = Pattern.compile("[^ -~]|\\\\(?=x)|^#| $");
  private static final int REPEATED_BYTES = 16 << 10;
  private static final int MAX_REPETITIONS = 2;

  private Corpus() {}

  /// Resolves a path against the root of the repository.
  public static Path file(String path) {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(root.resolve("tests/fuzz"))) {
      root = Objects.requireNonNull(root.getParent(), "not run inside the repository");
    }
    return root.resolve(path);
  }

  static List<byte[]> read(String target) throws IOException {
    return Files.readAllLines(file("tests/fuzz/corpus/" + target + ".txt"), ISO_8859_1).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .map(Corpus::input)
        .toList();
  }

  static byte[] input(String line) {
    return ESCAPE
        .matcher(line)
        .replaceAll(escape ->
            Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(escape.group(1)))))
        .getBytes(ISO_8859_1);
  }

  /// Formats an input as a line of a corpus file.
  public static String line(byte[] input) {
    return NEEDS_ESCAPE
        .matcher(new String(input, ISO_8859_1))
        .replaceAll(found -> "\\\\x" + HexFormat.of().toHexDigits((byte) found.group().charAt(0)));
  }

  /// Repeats the parts between `<*` and `*>`. Coverage does not lead a fuzzer to the long or deeply
  /// nested input that overflows a stack or shows quadratic work.
  static byte[] expand(byte[] input) {
    String text = new String(input, ISO_8859_1);
    for (int i = 0; i < MAX_REPETITIONS; i++) {
      int start = text.indexOf("<*");
      int end = start < 0 ? -1 : text.indexOf("*>", start + 3);
      if (end < 0) {
        break;
      }
      String part = text.substring(start + 2, end);
      text =
          text.substring(0, start)
              + part.repeat(REPEATED_BYTES / part.length())
              + text.substring(end + 2);
    }
    return text.getBytes(ISO_8859_1);
  }
}

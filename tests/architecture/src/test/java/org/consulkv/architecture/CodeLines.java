package org.consulkv.architecture;

import java.util.regex.Pattern;

/// Counts the lines of code in Java sources and schemas. Blank lines, comments, imports and the
/// package declaration do not count, so a longer explanation never exceeds a limit.
final class CodeLines {
  /// Looks only at the start of a line, which is enough for formatted sources.
  private static final Pattern NO_CODE = Pattern.compile("\\s*($|//|/\\*|\\*|import |package )");

  static long count(String source) {
    return source.lines().filter(line -> !NO_CODE.matcher(line).lookingAt()).count();
  }

  private CodeLines() {}
}

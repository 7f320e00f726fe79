package org.consulkv.cli.directory;

import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.scanner.ScannerImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.tokens.Token;

/// Replaces the tabs between the tokens of YAML by spaces. YAML allows them, but SnakeYAML Engine
/// does not. Tabs in scalars stay, and so do those that indent, which are errors.
final class YamlTabs {
  /// As a space, a tab at the start of a block scalar would change its indentation.
  private static final Pattern STARTS_BLOCK_SCALAR =
      Pattern.compile(
          "(?md)^([^#\\r\\n]*[|>][+-]?[ \\t]*+(?:#[^\\r\\n]*+)?[\\r\\n][ \\r\\n]*+)(?<= )\\t");

  private YamlTabs() {}

  /// Finds the tokens in a copy without tabs, and then restores the tabs that have a meaning.
  static String asSpaces(String text, LoadSettings settings) {
    String copy = STARTS_BLOCK_SCALAR.matcher(text).replaceAll("$1x").replace('\t', ' ');
    int[] original = text.codePoints().toArray();
    int[] result = text.replace('\t', ' ').codePoints().toArray();
    var tokens = new ScannerImpl(settings, new StreamReader(settings, copy));
    int flowDepth = 0;
    while (tokens.hasNext()) {
      Token token = tokens.next();
      int start = token.getStartMark().orElseThrow().getIndex();
      int end = token.getEndMark().orElseThrow().getIndex();
      if (start == end) {
        continue;
      }
      if (flowDepth == 0) {
        int indentation = indentationBefore(original, start);
        System.arraycopy(original, indentation, result, indentation, start - indentation);
      }
      switch (token.getTokenId()) {
        case FlowMappingStart, FlowSequenceStart -> flowDepth++;
        case FlowMappingEnd, FlowSequenceEnd -> flowDepth--;
        case Token.ID.Scalar -> {
          int content = afterHeader(original, start, end);
          System.arraycopy(original, content, result, content, end - content);
        }
        default -> {}
      }
      if (flowDepth > Node.MAX_DEPTH) {
        throw MalformedFile.tooDeep(token.getStartMark().orElseThrow().getLine() + 1);
      }
    }
    return new String(result, 0, result.length);
  }

  /// Returns the start of the line if the token is its first, and otherwise that of the token.
  private static int indentationBefore(int[] text, int token) {
    int at = token;
    while (at > 0 && (text[at - 1] == ' ' || text[at - 1] == '\t')) {
      at--;
    }
    return at == 0 || isLineBreak(text[at - 1]) ? at : token;
  }

  /// Skips the first line of a block scalar.
  private static int afterHeader(int[] text, int start, int end) {
    int at = start;
    if (text[start] == '|' || text[start] == '>') {
      while (at < end && !isLineBreak(text[at])) {
        at++;
      }
    }
    return at;
  }

  private static boolean isLineBreak(int character) {
    return character == '\n' || character == '\r';
  }
}

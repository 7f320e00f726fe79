package org.consulkv.watch;

import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.consulkv.base.text.Quoting;

/// Writes a sentence so that Slack and Mattermost show it as text. Any program that is checked can
/// choose words of it.
///
/// Slack needs three characters escaped. Mattermost always reads Markdown and mentions, and Slack
/// would show its backslashes. Both leave a code span alone, so a word with markup becomes one.
final class ChatText {
  /// Twenty lines fit into a message of Mattermost, which would split a longer one anywhere.
  private static final int MAX_LINE = 600;

  /// Escaping makes a word up to five times as long.
  private static final int MAX_WORD = 400;

  private static final String CUT = "...";

  /// Mentions, links, emphasis, tables, formulas, hashtags and emoji.
  private static final Pattern MARKUP =
      Pattern.compile(
          "[@\\[\\]*~`#|$\\\\]|://|(?i:www\\.|mailto:)|(?<![\\p{L}\\p{N}])(_|:[\\w+-]+:)");

  /// Other chats that accept Slack's format find a mention also in a code span.
  private static final Pattern MENTION = Pattern.compile("(?<![\\p{L}\\p{N}])@");

  private ChatText() {}

  /// @param sentence has no line breaks, and begins with words of ours
  static String line(String sentence) {
    var line = new StringJoiner(" ");
    for (String word : sentence.split(" ", -1)) {
      String shown = escaped(word);
      for (int chars = MAX_WORD; shown.length() > MAX_WORD; chars /= 2) {
        shown = escaped(Quoting.abbreviate(word, chars - CUT.length()));
      }
      if (line.length() + shown.length() + CUT.length() + 2 > MAX_LINE) {
        return line.add(CUT).toString();
      }
      line.add(shown);
    }
    return line.toString();
  }

  private static String escaped(String word) {
    String text = word.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    return MARKUP.matcher(word).find()
        ? "`" + MENTION.matcher(text.replace('`', '\'')).replaceAll("@\u200b") + "`"
        : text;
  }
}

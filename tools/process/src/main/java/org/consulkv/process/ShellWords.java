package org.consulkv.process;

import java.util.List;
import org.consulkv.base.text.Quoting;

/// Writes the words of a suggested command line so that they can be pasted into a shell.
public final class ShellWords {
  private ShellWords() {}

  /// Quotes the words that need it, and leaves out the passwords of URLs.
  public static String join(List<String> words) {
    return String.join(" ", words.stream().map(ShellWords::quote).toList());
  }

  /// Like [#join], for one word.
  public static String quote(String word) {
    String shown = Quoting.printable(word.replaceFirst("(?<=://|-http-addr=)[^/]*@", "...@"));
    return shown.matches("[\\w@%+=:,./-]+|[\\w=:/-]*\\{value}[\\w./-]*")
        ? shown
        : "'" + shown.replace("'", "'\\''") + "'";
  }
}

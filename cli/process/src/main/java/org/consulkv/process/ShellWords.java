package org.consulkv.process;

import java.util.List;
import org.consulkv.base.text.Quoting;

/// Writes the words of a suggested command line so that they can be pasted into a shell.
public final class ShellWords {
  private ShellWords() {}

  /// Quotes the words that need it.
  public static String join(List<String> words) {
    return String.join(" ", words.stream().map(ShellWords::quote).toList());
  }

  /// Like [#join], for one word.
  public static String quote(String word) {
    return word.matches("[\\w=:/-]*\\{value}[\\w./-]*") ? word : Quoting.shell(word);
  }

  /// Like [#quote], for the first argument after the options, which must not be read as one.
  public static String operand(String word) {
    return (word.startsWith("-") ? "-- " : "") + quote(word);
  }

  /// Replaces the credentials in the address of an agent by `...`.
  public static String withoutCredentials(String address) {
    return address.replaceFirst("^(\\w+://)?[^/]*@", "$1...@");
  }
}

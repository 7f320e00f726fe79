package org.consulkv.interop.takeover;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An operator's choice of the mode. Every server adopts the greatest one that it learns of.
///
/// @param number counts the choices; 0 stands for the mode of the configuration
record ModeChoice(long number, Mode mode) implements Comparable<ModeChoice> {
  private static final Pattern FORMAT = Pattern.compile("([1-9][0-9]{0,17}) ([a-z]+)");

  /// Of two choices with one number, the more restrictive one wins.
  private static final Comparator<ModeChoice> ORDER =
      Comparator.comparingLong(ModeChoice::number).thenComparing(ModeChoice::mode);

  /// Empty for invalid text, and for the number 0, which concerns only the server that has it.
  static Optional<ModeChoice> parse(String text) {
    Matcher parts = FORMAT.matcher(text.strip());
    return parts.matches()
        ? Mode.parse(parts.group(2))
            .map(mode -> new ModeChoice(Long.parseLong(parts.group(1)), mode))
        : Optional.empty();
  }

  String text() {
    return number + " " + mode.text();
  }

  @Override
  public int compareTo(ModeChoice other) {
    return ORDER.compare(this, other);
  }
}

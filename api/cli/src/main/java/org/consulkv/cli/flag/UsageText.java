package org.consulkv.cli.flag;

import org.consulkv.base.text.Quoting;

/// Formats the flags for an error about invalid flags, like Go's `PrintDefaults`.

public final class UsageText {
  private UsageText() {}

  /// Returns `Usage:` and two lines for each flag.
  public static String of(FlagSet flags) {
    StringBuilder text = new StringBuilder(4096).append("Usage:\n");
    for (Flag flag : flags.sorted()) {
      if (!flag.isHidden()) {
        append(text, flag);
      }
    }
    text.setLength(text.length() - 1);
    return text.toString();
  }

  private static void append(StringBuilder text, Flag flag) {
    String description = flag.description();
    String valueName = flag.kind().valueName();
    int open = description.indexOf('`');
    int close = description.indexOf('`', open + 1);
    if (open >= 0 && close > open) {
      valueName = description.substring(open + 1, close);
      description = description.substring(0, open) + valueName + description.substring(close + 1);
    }
    text.append("  -").append(flag.name());
    if (!valueName.isEmpty()) {
      text.append(' ').append(valueName);
    }
    text.append(flag.name().length() == 1 && valueName.isEmpty() ? "\t" : "\n    \t")
        .append(description);
    appendDefault(text, flag);
    text.append('\n');
  }

  private static void appendDefault(StringBuilder text, Flag flag) {
    String defaultValue = flag.defaultValue();
    if (defaultValue.isEmpty()
        || defaultValue.equals("0")
        || defaultValue.equals("0s")
        || defaultValue.equals("false")) {
      return;
    }
    text.append(" (default ");
    text.append(flag.kind() == FlagKind.STRING ? Quoting.go(defaultValue) : defaultValue)
        .append(')');
  }
}

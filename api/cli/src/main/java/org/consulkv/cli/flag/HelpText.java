package org.consulkv.cli.flag;

/// Formats the flags for the help of a command: `-name=<value>` and a wrapped description for each
/// flag.
public final class HelpText {
  /// The width of a description, which is indented by five more columns.
  private static final int WIDTH = 67;

  private HelpText() {}

  /// Appends the flags to a usage text: first those that all commands share, then the command's
  /// own.
  public static String of(String usage, FlagSet flags) {
    StringBuilder text = new StringBuilder(8192).append(usage.strip());
    append(text, flags, true, "HTTP API Options");
    append(text, flags, false, "Command Options");
    return text.toString();
  }

  private static void append(StringBuilder text, FlagSet flags, boolean common, String heading) {
    boolean first = true;
    for (Flag flag : flags.sorted()) {
      if (flag.isCommon() != common || flag.isHidden()) {
        continue;
      }
      if (first) {
        text.append("\n\n").append(heading);
        first = false;
      }
      append(text, flag);
    }
  }

  private static void append(StringBuilder text, Flag flag) {
    String description = flag.help();
    String valueName = flag.kind().valueName();
    int open = description.indexOf('`');
    int close = description.indexOf('`', open + 1);
    if (open >= 0 && close > open) {
      valueName = description.substring(open + 1, close);
    }
    text.append("\n\n  -").append(flag.name());
    if (!valueName.isEmpty()) {
      text.append("=<").append(valueName).append('>');
    }
    for (String line : WordWrap.wrap(description, WIDTH)) {
      text.append("\n     ").append(line);
    }
  }
}

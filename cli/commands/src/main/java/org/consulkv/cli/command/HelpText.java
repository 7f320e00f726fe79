package org.consulkv.cli.command;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;

/// Formats help for a terminal, with one line for each subcommand and option.
public final class HelpText {
  /// A longer label moves only its own description to the right.
  private static final int WIDEST_LABEL = 32;

  private HelpText() {}

  /// @param subcommands their summaries by name
  public static String of(CommandHelp help, Map<String, String> subcommands, FlagSet flags) {
    List<String> parts = new ArrayList<>();
    parts.add("Usage: " + help.usage());
    parts.add(help.summary() + ".");
    if (!help.details().isEmpty()) {
      parts.add(help.details());
    }
    if (!subcommands.isEmpty()) {
      parts.add("Commands:\n" + table(subcommands));
    }
    parts.add("Examples:\n  " + String.join("\n  ", help.examples()));
    flags.sections().forEach((heading, section) -> parts.add(heading + ":\n" + options(section)));
    return String.join("\n\n", parts);
  }

  /// Returns an indented line for each entry, with the values in a column.
  public static String table(Map<String, String> rows) {
    int width = 0;
    for (String label : rows.keySet()) {
      width = label.length() > WIDEST_LABEL ? width : Math.max(width, label.length());
    }
    List<String> lines = new ArrayList<>();
    for (Map.Entry<String, String> row : rows.entrySet()) {
      String padding = " ".repeat(Math.max(0, width - row.getKey().length()));
      lines.add("  " + row.getKey() + padding + "  " + row.getValue());
    }
    return String.join("\n", lines);
  }

  private static String options(List<Flag> flags) {
    Map<String, String> rows = new LinkedHashMap<>();
    for (Flag flag : flags) {
      rows.put(flag.label(), flag.description() + notes(flag));
    }
    return table(rows);
  }

  private static String notes(Flag flag) {
    List<String> notes = new ArrayList<>();
    if (flag.isRepeatable()) {
      notes.add("repeatable");
    }
    if (!flag.defaultValue().isEmpty()) {
      notes.add("default: " + flag.defaultValue());
    }
    if (!flag.variable().isEmpty()) {
      notes.add("env: " + flag.variable());
    }
    return notes.isEmpty() ? "" : " (" + String.join(", ", notes) + ")";
  }
}

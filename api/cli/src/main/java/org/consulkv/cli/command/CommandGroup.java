package org.consulkv.cli.command;

import java.util.List;

/// A command that only has subcommands.
///
/// @param usage the text above the list of subcommands
/// @param entries the subcommands, sorted by name
public record CommandGroup(String usage, List<Entry> entries) {
  private static final int SMALLEST_COLUMN = 4;

  public CommandGroup {
    entries = List.copyOf(entries);
  }

  /// A subcommand with a short description.
  public record Entry(String name, String synopsis) {}

  public String help() {
    StringBuilder text = new StringBuilder(usage.strip()).append("\n\nSubcommands:\n");
    append(text, entries);
    text.setLength(text.length() - 1);
    return text.toString();
  }

  /// Appends one line for each entry.
  public static void append(StringBuilder text, List<Entry> entries) {
    int width = 0;
    for (Entry entry : entries) {
      width = Math.max(width, entry.name().length());
    }
    for (Entry entry : entries) {
      text.append("    ").append(entry.name());
      text.repeat(' ', width - entry.name().length() + SMALLEST_COLUMN);
      text.append(entry.synopsis()).append('\n');
    }
  }
}

package org.consulkv.cli.command;

import java.util.List;

/// The written part of a command's help. `HelpPagesTest` checks its form for all commands.
///
/// @param usage the form of the command line, such as `consul kv put [options] KEY [DATA]`
/// @param summary one line without a final period, which also appears in lists of commands
/// @param details paragraphs of at most 80 columns, or an empty string; lists are indented
/// @param examples at least one complete command line
public record CommandHelp(String usage, String summary, String details, List<String> examples) {
  public CommandHelp {
    details = details.strip();
    examples = List.copyOf(examples);
  }

  public CommandHelp(String usage, String summary, String details, String... examples) {
    this(usage, summary, details, List.of(examples));
  }
}

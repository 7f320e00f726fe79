package org.consulkv.cli;

import java.util.stream.Stream;

/// The table of commands, for tests that check all of them.
final class AllCommands {
  static final CommandTable TABLE =
      new CommandTable(CliRunner.VERSION, new CliRunner.FakeNode(), CliRunner.EXTENSIONS);
  static final HelpPages PAGES = new HelpPages(TABLE);

  private AllCommands() {}

  /// The empty name of the program, then each group before its commands.
  static Stream<String> names() {
    return from("");
  }

  private static Stream<String> from(String name) {
    return Stream.concat(
        Stream.of(name),
        TABLE.subcommands(name).stream().flatMap(word -> from((name + " " + word).strip())));
  }
}

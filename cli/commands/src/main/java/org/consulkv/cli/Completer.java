package org.consulkv.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.FlagError;
import org.consulkv.cli.kv.KeyCompletion;

/// Completes commands and options for a shell, with the protocol of bash's `complete -C`: the line
/// is in `COMP_LINE`, the cursor in `COMP_POINT`, and the output has one candidate on each line.
/// Keys come from the agent. Other arguments and values have no candidates, so the shell offers
/// files.
record Completer(CommandTable commands) {
  private static final String LINE = "COMP_LINE";
  private static final String WORD = "(?:[^\\s\"']++|\"[^\"]*+\"?|'[^']*+'?)++";

  static boolean isRequested(Terminal terminal) {
    return !terminal.environment(LINE).isEmpty();
  }

  /// @param args from bash: the program, and the end of the word that it will replace, which starts
  ///   after a colon or an equals sign
  void complete(List<String> args, Terminal terminal) {
    String line = terminal.environment(LINE);
    String point = terminal.environment("COMP_POINT");
    if (point.matches("[0-9]{1,9}")) {
      line = line.substring(0, Math.min(line.length(), Integer.parseInt(point)));
    }
    List<String> words = words(line);
    if (line.endsWith(" ")) {
      words.add("");
    }
    if (words.size() < 2) {
      return;
    }
    String start = words.getLast();
    int kept =
        args.size() > 1 && start.endsWith(args.get(1)) ? start.length() - args.get(1).length() : 0;
    for (String candidate : candidates(words.subList(1, words.size() - 1), start, terminal)) {
      String typed = start.startsWith("--") ? "-" + candidate : candidate;
      if (typed.startsWith(start)) {
        terminal.printText(typed.substring(kept));
      }
    }
  }

  /// Splits a line at spaces outside quotes, and removes all quotes.
  static List<String> words(String line) {
    List<String> words = new ArrayList<>();
    Matcher word = Pattern.compile(WORD).matcher(line);
    while (word.find()) {
      words.add(word.group().replace("\"", "").replace("'", ""));
    }
    return words;
  }

  private List<String> candidates(List<String> before, String start, Terminal terminal) {
    if (!before.isEmpty() && before.getFirst().equals("help")) {
      return commands.subcommands(String.join(" ", before.subList(1, before.size())));
    }
    int length = commands.nameLength(before);
    String name = String.join(" ", before.subList(0, length));
    List<String> rest = before.subList(length, before.size());
    if (!start.startsWith("-")) {
      if (before.isEmpty()) {
        return Stream.concat(commands.subcommands("").stream(), Stream.of("help"))
            .sorted()
            .toList();
      }
      if (commands.find(name) instanceof ClientCommand client && expectsKey(client, rest)) {
        return KeyCompletion.names(client, start, terminal);
      }
      return rest.isEmpty() ? commands.subcommands(name) : List.of();
    }
    if (before.isEmpty()) {
      return List.copyOf(HelpPages.programOptions().keySet());
    }
    Command command = commands.find(name);
    if (command == null) {
      return rest.isEmpty() ? List.of("-help") : List.of();
    }
    return acceptsOption(command, rest) ? options(command) : List.of();
  }

  /// Whether the usage of the command calls its next argument KEY or PREFIX.
  private static boolean expectsKey(Command command, List<String> before) {
    List<String> usage = words(command.describe().usage());
    try {
      int next = usage.indexOf("[options]") + 1 + command.flags().parse(before).size();
      return next < usage.size() && usage.get(next).matches("\\[?(KEY|PREFIX)]?");
    } catch (FlagError e) {
      // The last option needs a value, or the line is invalid.
      return false;
    }
  }

  private static boolean acceptsOption(Command command, List<String> before) {
    try {
      return command.flags().parse(before).isEmpty() && !before.contains("--");
    } catch (FlagError e) {
      // The last option needs a value, or the line is invalid.
      return false;
    }
  }

  private static List<String> options(Command command) {
    List<String> options = new ArrayList<>(List.of("-help"));
    for (var section : command.flags().sections().values()) {
      section.forEach(flag -> options.add("-" + flag.name()));
    }
    return options;
  }
}

package org.consulkv.cli;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.agent.AgentRuntime;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputClosed;
import org.consulkv.cli.command.ProgramVersion;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.excluded.ExcludedCommands;
import org.consulkv.process.ExitCode;

/// The `consul` program: finds the command that the arguments name, and runs it.
///
/// Threading: [#run] may be called from any thread, and several times.
public final class Cli {
  private final CommandTable commands;

  public Cli(ProgramVersion version, AgentRuntime agent, List<CommandExtension> extensions) {
    this.commands = new CommandTable(version, agent, extensions);
  }

  /// Runs one command line, and returns its exit status.
  ///
  /// @param args without the program's name
  public int run(List<String> args, Terminal terminal) {
    try {
      return dispatch(args, terminal);
    } catch (OutputClosed e) {
      return ExitCode.FAILED;
    }
  }

  /// Runs `consul help COMMAND`, which never runs the command.
  private int help(List<String> words, Terminal terminal) {
    int length = commands.nameLength(words);
    String name = String.join(" ", words.subList(0, length));
    if (length < words.size()
        && !commands.names().contains(name)
        && !words.get(length).equals("help")) {
      return printHelp(
          name, words, length == 0 ? ExitCode.UNKNOWN_COMMAND : ExitCode.FAILED, terminal);
    }
    terminal.printText(new HelpPages(commands).text(name));
    return ExitCode.OK;
  }

  private int dispatch(List<String> args, Terminal terminal) {
    int group = commands.nameLength(args);
    if (args.indexOf("help") == group
        && !commands.names().contains(String.join(" ", args.subList(0, group)))) {
      List<String> words = new ArrayList<>(args);
      words.remove(group);
      return help(words, terminal);
    }
    int length = commands.nameLength(args);
    if (length < args.size()
        && !commands.names().contains(String.join(" ", args.subList(0, length)))) {
      String refusal = ExcludedCommands.refusal(String.join(" ", args.subList(0, length + 1)));
      if (refusal != null) {
        return terminal.fail(refusal);
      }
    }
    if (length == 0) {
      return runWithoutCommand(args, terminal);
    }
    String name = String.join(" ", args.subList(0, length));
    Command command = commands.find(name);
    if (command == null || hasFlag(args, "h", "help")) {
      return printHelp(name, args, ExitCode.FAILED, terminal);
    }
    return command.execute(args.subList(length, args.size()), terminal);
  }

  private int runWithoutCommand(List<String> args, Terminal terminal) {
    String first = args.isEmpty() ? "" : args.getFirst();
    // A shell passes no arguments, or the name of the program first.
    if (!first.startsWith("-") && Completer.isRequested(terminal)) {
      new Completer(commands).complete(args, terminal);
      return ExitCode.OK;
    }
    if (first.startsWith("-") && hasFlag(args, "v", "version")) {
      return run(args.contains("-v") ? List.of("version", "-short") : List.of("version"), terminal);
    }
    return switch (first) {
      case "-autocomplete-install", "--autocomplete-install" -> runAs("install", args, terminal);
      case "-autocomplete-uninstall", "--autocomplete-uninstall" ->
          runAs("uninstall", args, terminal);
      default -> printHelp("", args, ExitCode.UNKNOWN_COMMAND, terminal);
    };
  }

  /// Runs a subcommand of `completion` in place of the first argument.
  private int runAs(String subcommand, List<String> args, Terminal terminal) {
    List<String> line = new ArrayList<>(List.of("completion", subcommand));
    line.addAll(args.subList(1, args.size()));
    return run(line, terminal);
  }

  /// Help goes to standard output if it was requested, and otherwise to standard error.
  private int printHelp(String name, List<String> args, int status, Terminal terminal) {
    int length = commands.nameLength(args);
    if (hasFlag(args, "h", "help")) {
      terminal.printText(new HelpPages(commands).text(name));
      return ExitCode.OK;
    } else if (length == args.size()) {
      terminal.error(new HelpPages(commands).text(name));
    } else {
      reportUnknown(name, args, length, terminal);
    }
    return status;
  }

  /// @param length the number of arguments that name the group
  private void reportUnknown(String group, List<String> args, int length, Terminal terminal) {
    String program = ("consul " + group).strip();
    List<String> suggested = List.of();
    if (args.get(length).startsWith("-")) {
      terminal.error(
          "Error: options come after the whole command, as in " + program + " COMMAND [options]");
    } else {
      terminal.error("Error: unknown command " + Quoting.go(args.get(length)));
      suggested = CommandSuggestions.of(args, length, commands.namesAndGroups());
    }
    var pages = new HelpPages(commands);
    for (String name : suggested) {
      CommandHelp help = pages.description(name);
      terminal.hint("Did you mean \"" + help.usage() + "\"? " + help.summary() + ".");
    }
    if (suggested.isEmpty()) {
      terminal.hint(
          CommandSuggestions.recipe(args)
              .orElse("The commands are " + String.join(", ", commands.subcommands(group)) + "."));
    }
    terminal.error("Run \"" + program + " -help\" to see what each command does.");
  }

  private static boolean hasFlag(List<String> args, String letter, String word) {
    for (String arg : args) {
      if (arg.equals("--")) {
        return false;
      }
      if (arg.equals("-" + letter) || arg.equals("-" + word) || arg.equals("--" + word)) {
        return true;
      }
    }
    return false;
  }
}

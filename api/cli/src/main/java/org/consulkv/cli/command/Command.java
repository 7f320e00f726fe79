package org.consulkv.cli.command;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consulkv.cli.flag.FlagError;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.cli.flag.OptionOrder;
import org.jspecify.annotations.Nullable;

/// A command with its flags and help. The constructor declares the flags. An object runs only once.
///
/// Threading: confined to one thread.
public abstract class Command {
  private static final String NO_ARGUMENTS = "Too many arguments (expected 0";

  protected final FlagSet flags = new FlagSet();
  private final Set<String> reportedFlags = new HashSet<>();
  private List<String> correctedOrder = List.of();

  private @Nullable OutputFormat declaredFormat;

  /// Declares `-format`, whose value is checked before the command runs.
  protected final OutputFormat outputFormat() {
    return declareFormat("pretty", "Prints text (pretty) or JSON (json)");
  }

  /// Declares `-format` for a command that always prints JSON.
  protected final void acceptJsonFormat() {
    var _ = declareFormat("json", "Only json, which this command always prints");
  }

  private OutputFormat declareFormat(String byDefault, String description) {
    declaredFormat =
        new OutputFormat(flags.string("format", "FORMAT", description).byDefault(byDefault));
    return declaredFormat;
  }

  /// Whether the error for an unknown `-format` is exactly Consul's, without the valid formats.
  protected boolean hasRecordedFormatError() {
    return false;
  }

  /// The part of the help that is not derived from the flags.
  public abstract CommandHelp describe();

  /// Runs the command.
  ///
  /// @param arguments the arguments after the flags
  /// @return the exit status
  protected abstract int run(List<String> arguments, Terminal terminal);

  /// Parses the flags and runs the command. After a success, warns about each flag that the command
  /// did not use.
  public final int execute(List<String> arguments, Terminal terminal) {
    List<String> rest;
    try {
      rest = flags.parse(arguments);
    } catch (FlagError e) {
      terminal.error(e.text());
      terminal.error(help());
      flags.suggestion().ifPresent(name -> terminal.hint("Did you mean -" + name + "?"));
      return onInvalidFlags(e, terminal);
    }
    correctedOrder = OptionOrder.corrected(flags, arguments, ownArguments());
    if (!rest.isEmpty() && !hasMisplacedOptions()) {
      terminal.hintAfter(
          NO_ARGUMENTS,
          () -> List.of("This command takes only options. \"" + name() + " -help\" lists them."));
    }
    int status = runAndReport(rest, terminal);
    if (hasMisplacedOptions()) {
      terminal.hint("Options come before arguments: " + correctedLine());
    }
    return status;
  }

  private int runAndReport(List<String> rest, Terminal terminal) {
    String formatError =
        declaredFormat == null ? "" : declaredFormat.error(!hasRecordedFormatError());
    if (!formatError.isEmpty()) {
      return terminal.fail(formatError);
    }
    try {
      int status = run(rest, terminal);
      if (status == 0) {
        warnAboutUnusedFlags(terminal);
      }
      return status;
    } catch (CommandError e) {
      return terminal.fail(e.text());
    }
  }

  /// The number of arguments after which options belong to a program that the command runs.
  protected int ownArguments() {
    return Integer.MAX_VALUE;
  }

  /// Whether one of the arguments is an option of this command, and was not marked with `--`.
  protected final boolean hasMisplacedOptions() {
    return !correctedOrder.isEmpty();
  }

  /// Returns only the usage for the commands whose arguments and settings can hold credentials.
  private String correctedLine() {
    String usage = describe().usage();
    return usage.matches("consul (acl|agent|keyring) .*")
        ? usage
        : name() + " " + ShellWords.join(correctedOrder);
  }

  private String name() {
    return describe().usage().replaceFirst(" [^a-z].*", "");
  }

  /// Warns once about each flag that the command has not used. A command that runs until it is
  /// interrupted calls this itself.
  protected final void warnAboutUnusedFlags(Terminal terminal) {
    for (String name : flags.withoutEffect()) {
      if (reportedFlags.add(name)) {
        terminal.error("Warning: -" + name + " has no effect in this command");
      }
    }
  }

  /// Called after the error about invalid flags was printed. Subclasses may print more.
  protected int onInvalidFlags(FlagError error, Terminal terminal) {
    return ExitCode.FAILED;
  }

  /// The complete help text.
  public final String help() {
    return HelpText.of(describe(), Map.of(), flags);
  }

  public final FlagSet flags() {
    return flags;
  }

  /// @throws CommandError if there are arguments after the flags
  protected static void refuseArguments(List<String> arguments) {
    if (!arguments.isEmpty()) {
      throw new CommandError(NO_ARGUMENTS + ", got " + arguments.size() + ")");
    }
  }

  /// @throws CommandError if there is more than one argument after the flags
  protected static void refuseSecondArgument(List<String> arguments) {
    if (arguments.size() > 1) {
      throw new CommandError("Too many arguments (expected 1, got " + arguments.size() + ")");
    }
  }

  /// @throws CommandError unless the name of a file is the only argument
  protected static String fileArgument(List<String> arguments) {
    if (arguments.isEmpty() || arguments.getFirst().isEmpty()) {
      throw new CommandError("Missing FILE argument");
    }
    refuseSecondArgument(arguments);
    return arguments.getFirst();
  }

  /// Prints an error and the help on standard error.
  protected final int failWithHelp(String error, Terminal terminal) {
    terminal.error(error);
    terminal.error("");
    return terminal.fail(help());
  }
}

package org.consulkv.cli.planned;

import java.util.List;
import org.consulkv.cli.command.ClientFlags;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.jspecify.annotations.Nullable;

/// A command that is not available in this version. It has a help text and flags, and reports
/// missing arguments like the real command.
public final class PlannedCommand extends Command {
  private final String name;
  private final String usage;
  private Requirement requirement = PlannedCommand::nothing;

  /// Checks the required arguments.
  interface Requirement {
    /// Returns an error if an argument is missing, and otherwise an empty string.
    String missing(PlannedCommand command, List<String> arguments);
  }

  /// @param name the words that select the command
  /// @param arguments the arguments for the usage line
  /// @param what the description for the help
  PlannedCommand(String name, String arguments, String what, @Nullable RequestScope scope) {
    this(
        name,
        "Usage: consul "
            + (name + " [options] " + arguments).strip()
            + "\n\n  "
            + what
            + "\n\n  Not available yet in this version.",
        scope);
  }

  PlannedCommand(String name, String usage, @Nullable RequestScope scope) {
    this.name = name;
    this.usage = usage;
    if (scope != null) {
      ClientFlags.declare(flags, scope);
    }
  }

  private static String nothing(PlannedCommand command, List<String> arguments) {
    return "";
  }

  /// Declares a flag.
  ///
  /// @param spec the flag's name, followed by `=` and its type unless it is a switch
  PlannedCommand flag(String spec, String description) {
    int equals = spec.indexOf('=');
    if (equals < 0) {
      Flag _ = flags.toggle(spec, description);
    } else {
      String kind = spec.substring(equals + 1);
      Flag _ = flags.declare(spec.substring(0, equals), kind(kind), "", description);
    }
    return this;
  }

  private static FlagKind kind(String word) {
    return switch (word) {
      case "int" -> FlagKind.INT;
      case "duration" -> FlagKind.DURATION;
      case "list" -> FlagKind.LIST;
      case "value" -> FlagKind.VALUE;
      default -> FlagKind.STRING;
    };
  }

  PlannedCommand requires(Requirement wanted) {
    requirement = wanted;
    return this;
  }

  @Override
  protected String usage() {
    return usage;
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    String missing = requirement.missing(this, arguments);
    if (!missing.isEmpty()) {
      return terminal.fail(missing);
    }
    return terminal.fail("Error: \"consul " + name + "\" is not available yet in this version");
  }
}

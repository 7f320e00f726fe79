package org.consulkv.cli.excluded;

import java.util.List;
import org.consulkv.cli.command.ClientFlags;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.jspecify.annotations.Nullable;

/// A command of Consul that consul-kv excludes. It has a help text and flags, and reports missing
/// arguments like the real command.
public final class ExcludedCommand extends Command {
  private final String name;
  private final String arguments;
  private final String summary;
  private final String example;

  /// @param name the words that select the command
  /// @param arguments the rest of the usage line
  /// @param example the rest of a command line
  ExcludedCommand(
      String name, String arguments, String summary, String example, @Nullable RequestScope scope) {
    this.name = name;
    this.arguments = arguments;
    this.summary = summary;
    this.example = example;
    if (scope != null) {
      ClientFlags.declare(flags, scope);
    }
    limitOwnArguments(0);
  }

  /// Declares a flag.
  ///
  /// @param spec the flag as the help shows it, without the dash: `verbose`, `port=N`,
  ///   `wait=DURATION`, or any other placeholder for a string; `...` after it for a list
  ExcludedCommand flag(String spec, String description) {
    String[] parts = spec.split("=", 2);
    String flag = parts[0];
    String value = parts.length == 1 ? "" : parts[1];
    Flag _ =
        switch (value) {
          case "" -> flags.toggle(flag, description);
          case "N" -> flags.declare(flag, FlagKind.INT, "", description);
          case "DURATION" -> flags.declare(flag, FlagKind.DURATION, "", description);
          default ->
              value.endsWith("...")
                  ? flags.list(flag, value.replace("...", ""), description)
                  : flags.string(flag, value, description);
        };
    return this;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        ("consul " + name + " " + arguments).strip(),
        summary + " (not available)",
        """
        consul-kv excludes this feature. The command accepts the options that it has in
        Consul, but only prints an error and exits with status 1.
        """,
        ("consul " + name + " " + example).strip());
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    if (name.equals("exec") && arguments.isEmpty()) {
      return terminal.fail("Must specify a command to execute\n\n" + shortHelp());
    }
    return terminal.fail(
        "Error: \"consul " + name + "\" is not available: consul-kv excludes this feature");
  }
}

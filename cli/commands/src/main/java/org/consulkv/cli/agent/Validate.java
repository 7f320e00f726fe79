package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;

/// `consul validate`.
public final class Validate extends Command {
  private final AgentRuntime agent;
  private final Flag format =
      flags.string(
          "config-format", "FORMAT", "Reads all files as hcl or as json, whatever their extension");
  private final Flag quiet = flags.toggle("quiet", "Prints only errors, and no warnings");

  public Validate(AgentRuntime agent) {
    this.agent = agent;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul validate [options] PATH...",
        "Checks configuration files without starting an agent",
        """
        A PATH is a file, or a directory with .hcl and .json files. All of them are
        merged as at start-up, so together they must be a complete configuration.
        It also checks the paths that the agent writes, and creates none. Missing
        permissions are an error if you own data_dir, and otherwise a warning.
        """,
        "consul validate /etc/consul.d");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    if (arguments.isEmpty()) {
      return terminal.fail("Must specify at least one config file or directory");
    }
    AgentRuntime.Validation result = agent.validate(arguments, format.text());
    if (!result.problem().isEmpty()) {
      throw new CommandError("Config validation failed: " + result.problem(), result.hints());
    }
    if (!quiet.isOn()) {
      result.warnings().forEach(terminal::error);
      terminal.print("Configuration is valid!");
    }
    return ExitCode.OK;
  }
}

package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;

/// `consul validate`.
public final class Validate extends Command {
  private final AgentRuntime agent;
  private final Flag format =
      flags.string(
          "config-format", "Parses all files as `hcl` or `json`, whatever their extension.");
  private final Flag quiet = flags.toggle("quiet", "Prints nothing if the files are valid.");

  public Validate(AgentRuntime agent) {
    this.agent = agent;
  }

  @Override
  protected String usage() {
    return """
    Usage: consul validate [options] FILE_OR_DIRECTORY...

      Validates configuration files like an agent that starts with all of them. The exit
      status is 0 if they are valid, and otherwise 1.

          $ consul validate /etc/consul.d
    """;
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    if (arguments.isEmpty()) {
      return terminal.fail("Must specify at least one config file or directory");
    }
    AgentRuntime.Validation result = agent.validate(arguments, format.text());
    if (!result.problem().isEmpty()) {
      return terminal.fail("Config validation failed: " + result.problem());
    }
    if (!quiet.isOn()) {
      result.warnings().forEach(terminal::error);
      terminal.print("Configuration is valid!");
    }
    return ExitCode.OK;
  }
}

package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OneAgentCommand;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;

/// `consul reload`.
public final class Reload extends OneAgentCommand {
  public Reload() {
    super(RequestScope.AGENT, "Error reloading");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul reload [options]",
        "Reloads the agent's configuration",
        """
        This is equivalent to SIGHUP. Settings that a reload does not apply keep their
        values until the agent restarts; its log names those that have changed. If one
        is a security setting, the reload fails and changes nothing.
        """,
        "consul reload");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    client.put("/v1/agent/reload").sendOk().close();
    terminal.print("Configuration reload triggered");
    return ExitCode.OK;
  }
}

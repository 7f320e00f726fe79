package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;

/// `consul restart`.
public final class Restart extends ClientCommand {
  public Restart() {
    super(RequestScope.AGENT, "Error restarting");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul restart [options]",
        "Stops the agent for a graceful restart",
        """
        The agent exits with status 1, without leaving the cluster. You or your process
        supervisor must start it again, with the same data directory. If a client agent
        is back within a minute, its services stay in discovery, and its sessions and
        locks stay valid. Otherwise it is marked as failed.

        With the systemd unit, use "systemctl restart consul" instead.
        """,
        "consul restart");
  }

  @Override
  protected String describeSurplus() {
    return "It stops the agent that it calls. Select another one with -http-addr.";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    try (Response response = client.put("/v1/agent/restart").sendOk()) {
      for (String warning : response.headers("X-Consul-Warning")) {
        terminal.error(
            "Warning: " + warning + ". The node fails unless it is back within seconds.");
      }
    }
    terminal.print("The agent is stopping. Start it again within a minute.");
    return ExitCode.OK;
  }
}

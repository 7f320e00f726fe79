package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OneAgentCommand;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;

/// `consul leave`.
public final class Leave extends OneAgentCommand {
  public Leave() {
    super(RequestScope.AGENT, "Error leaving");
    explainSurplus(
        "It stops the agent that it calls. To remove another, failed one: consul force-leave"
            + " NODE");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul leave [options]",
        "Gracefully leaves the cluster and stops the agent",
        """
        Its status in the cluster becomes left, not failed. A server also leaves the
        Raft group.
        """,
        "consul leave -http-addr=10.0.0.5:8500");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    client.put("/v1/agent/leave").sendOk().close();
    terminal.print("Graceful leave complete");
    return ExitCode.OK;
  }
}

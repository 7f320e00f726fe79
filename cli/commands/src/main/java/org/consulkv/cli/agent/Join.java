package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OneAgentCommand;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;

/// `consul join`.
public final class Join extends OneAgentCommand {
  private final Flag wan =
      flags.toggle("wan", "Joins the WAN pool, which links the servers of several datacenters");

  public Join() {
    super(RequestScope.AGENT, "Error joining");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul join [options] ADDRESS...",
        "Joins the agent to a cluster",
        """
        An ADDRESS is HOST or HOST:PORT of the gossip listener of any member. The
        command succeeds if the agent could join through at least one of them.
        """,
        "consul join 10.0.0.1 10.0.0.2");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.isEmpty()) {
      return failWithHelp("At least one address to join must be specified.", terminal);
    }
    int joined = 0;
    for (String address : arguments) {
      Request request = client.put("/v1/agent/join/" + PercentEncoding.segment(address));
      try {
        (wan.isOn() ? request.param("wan", "1") : request).sendOk().close();
        joined++;
      } catch (ClientError e) {
        terminal.error("Error joining address '" + address + "': " + e.text());
      }
    }
    if (joined == 0) {
      return terminal.fail("Failed to join any nodes.");
    }
    terminal.print("Successfully joined cluster by contacting " + joined + " nodes.");
    return ExitCode.OK;
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return failed.isInvalid() && failed.path().matches(".*(:|%3A)(?!830[12])[0-9]+")
        ? List.of(
            "Give the other agent's gossip address. Its port is 8301 by default, not that of HTTP.")
        : List.of();
  }
}

package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OneAgentCommand;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;

/// `consul info`.
public final class AgentInfo extends OneAgentCommand {
  private final OutputFormat format = outputFormat();

  public AgentInfo() {
    super(RequestScope.AGENT, "Error querying agent");
    acceptAnyAgent();
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul info [options]",
        "Prints the agent's statistics",
        """
        The output has a section for each component, such as Raft and gossip, with one
        "name = value" on each line.
        """,
        "consul info");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    JsonObject stats = client.get("/v1/agent/self").sendOk().object().object("Stats");
    if (format.printed(stats, terminal)) {
      return ExitCode.OK;
    }
    for (String section : stats.sortedNames()) {
      terminal.printLines(section + ":");
      JsonObject facts = stats.object(section);
      for (String fact : facts.sortedNames()) {
        terminal.printText("\t" + Quoting.escapeLine(fact + " = " + facts.text(fact)));
      }
    }
    return ExitCode.OK;
  }
}

package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;

/// `consul force-leave`.
public final class ForceLeave extends ClientCommand {
  private final Flag prune =
      flags.toggle("prune", "Also deletes the member from the member list at once");
  private final Flag wan =
      flags.toggle("wan", "Acts on the WAN pool, where NODE is NAME.DATACENTER");

  public ForceLeave() {
    super(RequestScope.AGENT, "Error force leaving");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul force-leave [options] NODE",
        "Marks a failed member as left",
        """
        Use it for a machine that will not return. An agent that is still running
        becomes a member again.
        """,
        "consul force-leave -prune web-3");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.size() != 1) {
      return failWithHelp("A single node name must be specified to force leave.", terminal);
    }
    Request request =
        client.put("/v1/agent/force-leave/" + PercentEncoding.segment(arguments.get(0)));
    request.paramIf(prune.isOn(), "prune", "1");
    request.paramIf(wan.isOn(), "wan", "1");
    request.sendOk().close();
    return ExitCode.OK;
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return failed.isInvalid()
        ? List.of("\"consul members\" lists the names of the nodes.")
        : List.of();
  }
}

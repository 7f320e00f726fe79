package org.consulkv.mesh.cli;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// `consul intention match`.
final class IntentionMatch extends ClientCommand {
  private final Flag destination =
      flags.toggle(
          "destination", "For connections to SERVICE, which is also the effect without -source");
  private final Flag source = flags.toggle("source", "For connections from SERVICE");
  private final OutputFormat format = outputFormat();

  IntentionMatch() {
    super(RequestScope.NAMESPACE, "Error matching intentions");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul intention match [options] SERVICE",
        "Finds the intentions that affect a service",
        """
        The list includes those with wildcards, and starts with the highest precedence.
        """,
        "consul intention match db",
        "consul intention match -source web");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.size() != 1) {
      return terminal.fail("Error: command requires exactly one argument: src or dst");
    }
    if (source.isOn() && destination.isOn()) {
      return terminal.fail("Error: only one of -source or -destination may be specified");
    }
    String name = arguments.getFirst();
    Request request =
        client
            .get(Intentions.PATH + "/match")
            .param("by", source.isOn() ? "source" : "destination")
            .param("name", name);
    List<JsonObject> matches = ConnectCommands.object(request.sendOk().json()).objects(name);
    format.print(matches, matches.stream().map(Intentions::describe), terminal);
    return ExitCode.OK;
  }
}

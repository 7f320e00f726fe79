package org.consulkv.cli.connect;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonObject;

/// `consul intention match`.
final class IntentionMatch extends ClientCommand {
  private final Flag destination =
      flags.toggle("destination", "The service is the destination. This is the default.");
  private final Flag source = flags.toggle("source", "The service is the source.");

  IntentionMatch() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul intention match [options] SRC_OR_DST

      Lists the intentions that apply to a service, in the order of their precedence.
    """;
  }

  @Override
  protected String failure() {
    return "Error matching intentions";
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
    for (JsonObject intention : ConnectCommands.object(request.sendOk().json()).objects(name)) {
      terminal.print(Intentions.describe(intention));
    }
    return ExitCode.OK;
  }
}

package org.consulkv.mesh.cli;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// `consul intention check`.
final class IntentionCheck extends ClientCommand {
  private final OutputFormat format = outputFormat();

  IntentionCheck() {
    super(RequestScope.NAMESPACE, "Error checking the connection");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul intention check [options] SOURCE DESTINATION",
        "Reports whether one service may connect to another",
        """
        Prints "Allowed" and exits with status 0, or "Denied" with status 1. The status
        is 2 if the request fails or an argument is missing.
        """,
        "consul intention check web db");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.size() != 2) {
      terminal.error("Error: command requires exactly two arguments: src and dst");
      return ExitCode.NO_MATCH;
    }
    try {
      Request request =
          client
              .get(Intentions.PATH + "/check")
              .param("source", arguments.getFirst())
              .param("destination", arguments.getLast());
      boolean allowed = ConnectCommands.object(request.sendOk().json()).isTrue("Allowed");
      format.print(
          new JsonObject().put("Allowed", allowed), allowed ? "Allowed" : "Denied", terminal);
      return allowed ? ExitCode.OK : ExitCode.FAILED;
    } catch (ClientError e) {
      terminal.error(failure() + ": " + e.text());
      return ExitCode.NO_MATCH;
    }
  }
}

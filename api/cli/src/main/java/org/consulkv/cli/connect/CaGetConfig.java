package org.consulkv.cli.connect;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.json.JsonWriter;

/// `consul connect ca get-config`.
final class CaGetConfig extends ClientCommand {

  CaGetConfig() {
    super(RequestScope.DATACENTER);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul connect ca get-config [options]

      Prints the configuration of the certificate authority for services as JSON.
    """;
  }

  @Override
  protected String failure() {
    return "Error querying CA configuration";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    ConnectCommands.requireNone(arguments);
    terminal.print(
        JsonWriter.indented(client.get("/v1/connect/ca/configuration").sendOk().json(), "\t"));
    return ExitCode.OK;
  }
}

package org.consulkv.mesh.cli;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;

/// `consul intention delete`.
final class IntentionDelete extends ClientCommand {

  IntentionDelete() {
    super(RequestScope.NAMESPACE, "Error deleting the intention");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul intention delete [options] (SOURCE DESTINATION | ID)",
        "Removes one intention",
        "",
        "consul intention delete web db");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    Intentions.one(client, "DELETE", arguments).sendOk().close();
    terminal.print("Intention deleted.");
    return ExitCode.OK;
  }
}

package org.consulkv.login.cli;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;

/// `consul logout`.
final class Logout extends ClientCommand {
  Logout() {
    super(RequestScope.DATACENTER, "Error destroying token");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul logout [options]",
        "Deletes a token that \"consul login\" obtained",
        """
        The command deletes the token that it is called with.
        """,
        "consul logout -token-file=consul.token");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    client.post("/v1/acl/logout").sendOk().close();
    return ExitCode.OK;
  }
}

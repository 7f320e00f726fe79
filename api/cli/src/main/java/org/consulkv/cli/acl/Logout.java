package org.consulkv.cli.acl;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;

/// `consul logout`.
public final class Logout extends ClientCommand {
  public Logout() {
    super(RequestScope.DATACENTER);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul logout [options]

      Deletes the token that this command uses. The token must have been created by
      "consul login".
    """;
  }

  @Override
  protected String failure() {
    return "Error destroying token";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    client.post("/v1/acl/logout").sendOk().close();
    return ExitCode.OK;
  }
}

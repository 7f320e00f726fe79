package org.consulkv.cli.operator;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;

/// `consul operator limit delete`.
public final class LimitDelete extends ClientCommand {
  public LimitDelete() {
    super(RequestScope.DATACENTER, "Error deleting the limit");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator limit delete [options] ACCESSOR",
        "Removes the rate limit of a token",
        """
        This also works with the limited token itself, and succeeds if the token has no
        limit. You need operator:write.
        """,
        "consul operator limit delete 6a1253d2-1785-24fd-91c2-f8e78c745511");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    Object removed = client.delete(LimitSet.path(arguments)).sendOk().json();
    terminal.print(
        Boolean.TRUE.equals(removed)
            ? "Removed the limit of token " + arguments.getFirst()
            : "No limit has this accessor ID; \"consul operator limit list\" shows all limits");
    return ExitCode.OK;
  }
}

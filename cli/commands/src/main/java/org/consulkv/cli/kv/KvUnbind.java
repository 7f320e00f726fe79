package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.protocol.api.KvCalls;

/// `consul kv unbind`.
public final class KvUnbind extends ClientCommand {
  public KvUnbind() {
    super(RequestScope.NAMESPACE, "Error! Failed unbinding");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv unbind [options] KEY",
        "Removes the health checks of a key",
        """
        The key stays and counts as passing. Its own check stops; checks that it only
        refers to keep running.
        """,
        "consul kv unbind backends/a");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, false);
    return KvBind.change(client.delete(KvCalls.healthPath(key)), "Unbound", key, client, terminal);
  }
}

package org.consulkv.cli.acl;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.protocol.json.JsonObject;

/// `consul acl token clone`.
public final class TokenClone extends AclCommand {
  private final EntryFlags accessor = new EntryFlags(flags, AclKind.TOKEN);
  private final Flag description =
      flags.string("description", "TEXT", "Describes the copy; taken from the original if omitted");
  private final SinkFlags sink = new SinkFlags(flags);

  public TokenClone() {
    super(AclKind.TOKEN, RequestScope.NAMESPACE, "Error cloning token");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul acl token clone -accessor-id=ID [options]",
        "Copies a token's permissions into a new token",
        """
        The copy has its own accessor ID and secret.
        """,
        "consul acl token clone -accessor-id=5f1c -description='web, second site'");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (!accessor.isById()) {
      return terminal.fail(accessor.missingFlag());
    }
    sink.requireUsable();
    String path = kind.path(accessor.find(client)) + "/clone";
    JsonObject body = new JsonObject().put("Description", description.text());
    return show(sink.save(send(client.put(path), body)), false, terminal);
  }
}

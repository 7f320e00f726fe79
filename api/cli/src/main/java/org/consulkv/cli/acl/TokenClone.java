package org.consulkv.cli.acl;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonObject;

/// `consul acl token clone`.
public final class TokenClone extends AclCommand {
  private final EntryFlags accessor = new EntryFlags(flags, AclKind.TOKEN);
  private final Flag description =
      flags.string(
          "description", "What the new token is for. By default, copied from the other token.");

  public TokenClone() {
    super(AclKind.TOKEN, RequestScope.NAMESPACE);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul acl token clone [options]

      Creates a token with the same policies, roles and identities as another one.

          $ consul acl token clone -id 4c3b -description "for the second agent"
    """
        + accessor.help();
  }

  @Override
  protected String failure() {
    return "Error cloning token";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    boolean _ = isJson();
    if (!accessor.isById()) {
      return terminal.fail(accessor.missingFlag());
    }
    String path = kind.path(accessor.find(client)) + "/clone";
    JsonObject body = new JsonObject().put("Description", description.text());
    return show(send(client.put(path), body), false, terminal);
  }
}

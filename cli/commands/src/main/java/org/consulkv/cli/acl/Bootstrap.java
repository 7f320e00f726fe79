package org.consulkv.cli.acl;

import java.io.IOException;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.protocol.json.JsonObject;

/// `consul acl bootstrap`.
public final class Bootstrap extends AclCommand {
  private final SinkFlags sink = new SinkFlags(flags);

  public Bootstrap() {
    super(AclKind.TOKEN, RequestScope.DATACENTER, "Failed ACL bootstrapping");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul acl bootstrap [options] [FILE]",
        "Issues the initial management token",
        """
        This works once in a cluster with ACLs enabled. The secret is random, unless
        FILE contains a UUID to use; - is standard input.
        """,
        "consul acl bootstrap");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    sink.requireUsable();
    JsonObject body = new JsonObject();
    if (!arguments.isEmpty()) {
      String file = arguments.getFirst();
      try {
        body.put("BootstrapSecret", InputFiles.text(file, terminal).strip());
      } catch (IOException e) {
        return terminal.fail("Error reading the secret: " + e.getMessage());
      }
    }
    JsonObject token = send(client.put("/v1/acl/bootstrap"), body);
    // No other token exists that could read this one.
    String recovery = "Save it yourself: " + token.text("SecretID");
    return show(sink.save(token, recovery), false, terminal);
  }
}

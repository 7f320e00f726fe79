package org.consulkv.cli.acl;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// `consul acl KIND read`.
public final class AclRead extends AclCommand {
  private final EntryFlags entry;
  private final Flag meta = flags.toggle("meta", "Adds the hash and Raft indexes to the output");
  private final Flag self =
      flags.when(kind == AclKind.TOKEN).toggle("self", "Reads the caller's own token");
  private final Flag expanded =
      flags
          .when(kind == AclKind.TOKEN)
          .toggle("expanded", "Also prints the token's roles and rules; not with -self");

  public AclRead(AclKind kind) {
    super(kind, RequestScope.NAMESPACE, "Error reading " + kind.label());
    entry = new EntryFlags(flags, kind);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        kind.command() + " read [options]",
        "Prints one " + kind.label(),
        "",
        kind.command() + " read " + kind.exampleSelector());
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    boolean expands = expanded.isOn();
    if (self.isOn()) {
      if (expands) {
        return terminal.fail("Cannot combine -self with -expanded");
      }
      return show(client.get("/v1/acl/token/self").sendOk().object(), meta.isOn(), terminal);
    }
    if (!entry.missingFlag().isEmpty()) {
      return failForMissingOption(entry.missingFlag(), arguments, terminal);
    }
    if (expands) {
      Request request = client.get(kind.path(entry.find(client))).param("expanded", "true");
      return show(request.sendOk().object(), meta.isOn(), terminal);
    }
    JsonObject found =
        kind == AclKind.ROLE && !entry.isById()
            ? kind.readNamed(client, entry.name())
            : kind.read(client, entry.find(client));
    return show(found, meta.isOn(), terminal);
  }
}

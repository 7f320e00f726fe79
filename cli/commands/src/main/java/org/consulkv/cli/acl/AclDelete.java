package org.consulkv.cli.acl;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;

/// `consul acl KIND delete`.
public final class AclDelete extends ClientCommand {
  private final AclKind kind;
  private final EntryFlags entry;

  public AclDelete(AclKind kind) {
    super(RequestScope.NAMESPACE, "Error deleting " + kind.label());
    this.kind = kind;
    entry = new EntryFlags(flags, kind);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        kind.command() + " delete [options]",
        "Deletes one " + kind.label(),
        "",
        kind.command() + " delete " + kind.exampleSelector());
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (!entry.missingFlag().isEmpty()) {
      return terminal.fail(entry.missingFlag());
    }
    String id = entry.find(client);
    try {
      client.delete(kind.path(id)).sendOk().close();
    } catch (ClientError e) {
      return terminal.fail("Error deleting " + kind.label() + " \"" + id + "\": " + e.text());
    }
    terminal.print(kind.title() + " \"" + id + "\" deleted successfully");
    return ExitCode.OK;
  }
}

package org.consulkv.cli.acl;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;

/// `consul acl KIND list`.
public final class AclList extends AclCommand {
  private final Flag meta = flags.toggle("meta", "Adds the hash and Raft indexes to the output");
  private final Flag method =
      flags
          .when(kind == AclKind.BINDING_RULE)
          .string("method", "NAME", "Restricts the list to one auth method");

  public AclList(AclKind kind) {
    super(kind, RequestScope.NAMESPACE, "Failed to retrieve the " + kind.label() + " list");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        kind.command() + " list [options]",
        "Lists every " + kind.label(),
        "",
        kind.command() + " list -format=json");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    boolean withMeta = meta.isOn(); // JSON always has it

    Request request = client.get(kind.listPath());
    request.paramIf(method.isSet(), "authmethod", method.text());
    Object answer = request.sendOk().json();
    List<JsonObject> entries = JsonObject.objectsOf(answer);
    if (format.isJson()) {
      terminal.printData(JsonWriter.indented(answer, JSON_INDENT));
    } else if (!entries.isEmpty()) {
      terminal.printText(AclText.list(kind, entries, withMeta));
    }
    return ExitCode.OK;
  }
}

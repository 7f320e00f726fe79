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
import org.jspecify.annotations.Nullable;

/// `consul acl KIND list`.
public final class AclList extends AclCommand {
  private final Flag meta = flags.toggle("meta", "Adds the hash and Raft indexes to the output");
  private final @Nullable Flag method;

  public AclList(AclKind kind) {
    super(kind, RequestScope.NAMESPACE, "Failed to retrieve the " + kind.label() + " list");
    method =
        kind == AclKind.BINDING_RULE
            ? flags.string("method", "NAME", "Restricts the list to one auth method")
            : null;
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
    if (method != null && method.isSet()) {
      request.param("authmethod", method.text());
    }
    Object answer = request.sendOk().json();
    List<JsonObject> entries = JsonObject.objectsOf(answer);
    if (isJson()) {
      terminal.print(JsonWriter.indented(answer, JSON_INDENT));
    } else if (!entries.isEmpty()) {
      terminal.print(AclText.list(kind, entries, withMeta));
    }
    return ExitCode.OK;
  }
}

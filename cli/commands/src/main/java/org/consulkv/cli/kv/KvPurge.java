package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// `consul kv purge`.
public final class KvPurge extends ClientCommand {
  public KvPurge() {
    super(RequestScope.NAMESPACE, "Error! Failed purging");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv purge [options] KEY",
        "Erases the previous values of a key from the servers",
        """
        The current value stays, so overwrite or delete a leaked secret first. KEY is an
        exact name, not a prefix. The token needs key:write and operator:write.

        Each running server deletes the values from its disk within a minute. Backups
        keep them. The command lists those that the servers have saved.
        """,
        "consul kv purge secrets/password");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, false);
    Request request = KvCalls.purge(client, key);
    JsonObject details = request.param("details", "").sendOk().object();
    boolean isUnknown = details.isTrue("UnknownKey");
    if (isUnknown) {
      terminal.error("Error! No key or history exists for: " + key + ". Check its exact name.");
    } else {
      terminal.print("Success! Purged the previous values of: " + key);
    }
    terminal.print("Each running server deletes previous values from its disk within a minute.");
    printBackups(details.objects("Backups"), terminal);
    if (key.endsWith("/")) {
      terminal.error("Warning: the keys under " + key + " were not purged. Purge each of them.");
    }
    return isUnknown ? ExitCode.FAILED : ExitCode.OK;
  }

  private static void printBackups(List<JsonObject> servers, Terminal terminal) {
    terminal.print("Backups keep the values that the key had when they were saved:");
    for (JsonObject server : servers) {
      String label = "  " + Quoting.printable(server.text("Server")) + ": ";
      if (!server.isTrue("Known")) {
        terminal.print(label + "unknown, the server did not list its backups");
      }
      for (Object file : server.list("Files")) {
        terminal.print(label + Quoting.printable(JsonObject.textOf(file)));
      }
    }
    terminal.print("  your own snapshots and exports, and uploaded copies of scheduled snapshots");
  }
}

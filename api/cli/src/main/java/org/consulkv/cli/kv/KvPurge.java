package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;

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

        Existing snapshots keep the values, and so does the Raft log until it is
        truncated.
        """,
        "consul kv purge secrets/password");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, false);
    client.put("/v1/kv-purge/" + PercentEncoding.key(key)).sendOk().close();
    terminal.print("Success! Purged the previous values of: " + key);
    if (key.endsWith("/")) {
      terminal.error("Warning: the keys under " + key + " were not purged. Purge each of them.");
    }
    return ExitCode.OK;
  }
}

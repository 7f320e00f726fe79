package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;

/// `consul kv purge`.
public final class KvPurge extends ClientCommand {
  public KvPurge() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul kv purge [options] KEY

      Removes the former values of one key from the history, from streams and from future
      snapshots. The current value stays, so overwrite or delete the key first. Needs
      write permission for the key, and operator:write.

      KEY is an exact name, not a prefix. The command also succeeds if no such key has
      existed, so check the spelling.

          $ consul kv delete redis/password
          $ consul kv purge redis/password

      Existing snapshots keep the values. So does the log on each server's disk, until
      it is truncated.
    """;
  }

  @Override
  protected String failure() {
    return "Error! Failed purging";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    KeyArgument argument = KeyArgument.required(arguments, false);
    if (!argument.error().isEmpty()) {
      return terminal.fail(argument.error());
    }
    client.put("/v1/kv-purge/" + PercentEncoding.key(argument.text())).sendOk().close();
    terminal.print("Success! Purged the former values of: " + argument.text());
    if (argument.text().endsWith("/")) {
      terminal.error(
          "Warning: the keys under " + argument.text() + " were not purged. Purge each of them.");
    }
    return ExitCode.OK;
  }
}

package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Request;

/// `consul kv renew`.
public final class KvRenew extends ClientCommand {
  private final Flag ttl = flags.string("ttl", "DURATION", "Replaces the key's TTL");

  public KvRenew() {
    super(RequestScope.NAMESPACE, "Error! Failed renewing");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv renew [options] KEY",
        "Postpones the expiry of a key by restarting its TTL",
        """
        The value and its ModifyIndex stay the same, and no watcher is notified. The
        command fails if the key is missing, or if it has no TTL and you give none.
        """,
        "consul kv renew workers/a",
        "consul kv renew -ttl=1h workers/a");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, false);
    Request request = KvCalls.renew(client, key);
    request.paramIf(ttl.isSet(), "ttl", ttl.text());
    if (!KvCalls.write(request)) {
      throw new CommandError(
          "Error! Did not renew " + key + ": it does not exist or has no TTL",
          List.of("To give a key a TTL, write it with \"consul kv put -ttl=30s KEY VALUE\"."));
    }
    terminal.print("Success! Renewed: " + key);
    return ExitCode.OK;
  }
}

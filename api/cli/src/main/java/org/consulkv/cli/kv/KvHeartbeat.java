package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;

/// `consul kv heartbeat`.
public final class KvHeartbeat extends ClientCommand {
  private final Flag status =
      flags.string("status", "STATUS", "One of passing, warning and critical").byDefault("passing");
  private final Flag note = flags.string("note", "TEXT", "Output of the check");

  public KvHeartbeat() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv heartbeat [options] KEY",
        "Reports the status of a key that has a TTL check",
        """
        A key that was written with -check-ttl becomes critical unless it gets a
        heartbeat within that time. You can send it through any agent.
        """,
        "consul kv heartbeat workers/a",
        "consul kv heartbeat -status=warning -note='queue is long' workers/a");
  }

  @Override
  protected String failure() {
    return "Error! Failed sending the heartbeat";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, false);
    Request request =
        client.put("/v1/kv-heartbeat/" + PercentEncoding.key(key)).param("status", status.text());
    (note.isSet() ? request.param("note", note.text()) : request).sendOk().close();
    terminal.print("Success! Heartbeat sent for: " + key);
    return ExitCode.OK;
  }
}

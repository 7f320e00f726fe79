package org.consulkv.cli.kv;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.presence.Heartbeats;

/// `consul kv heartbeat`.
public final class KvHeartbeat extends ClientCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Flag status =
      flags.string("status", "STATUS", "One of passing, warning and critical").byDefault("passing");
  private final Flag note = flags.string("note", "TEXT", "Output of the check");
  private final Flag every =
      flags.duration("every", "0s", "Keeps running, and repeats the heartbeat this often");

  public KvHeartbeat() {
    super(RequestScope.NAMESPACE, "Error! Failed sending the heartbeat");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv heartbeat [options] KEY",
        "Reports the status of a key that has a TTL check",
        """
        A key that was written with -check-ttl becomes critical unless it gets a
        heartbeat within that time. You can send it through any agent.

        With -every, the command also holds a presence request open: the key becomes
        critical as soon as the command exits or is killed.
        """,
        "consul kv heartbeat workers/a",
        "consul kv heartbeat -every=5s workers/a",
        "consul kv heartbeat -status=warning -note='queue is long' workers/a");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, false);
    Duration interval = every.duration();
    if (every.isSet() && interval.toSeconds() < 1) {
      return terminal.fail("-every must be at least 1s");
    }
    if (!every.isSet()) {
      sendFirst(client, key, terminal);
      return ExitCode.OK;
    }
    try (var _ = InterruptHandler.exitsWith(ExitCode.OK);
        var heartbeats =
            new Heartbeats(
                client.clock(),
                () -> {
                  request(client.withTimeout(TIMEOUT), key).sendOk().close();
                  return true;
                },
                () -> Optional.of(request(client, key)),
                interval,
                terminal::error,
                /* chooser= */ null)) {
      heartbeats.open();
      sendFirst(client, key, terminal);
      heartbeats.run(interval);
    }
    return ExitCode.OK;
  }

  private void sendFirst(Client client, String key, Terminal terminal) {
    request(client, key).sendOk().close();
    terminal.print("Success! Heartbeat sent for: " + key);
  }

  private Request request(Client client, String key) {
    Request request = KvCalls.heartbeat(client, key, status.text());
    return note.isSet() ? request.param("note", note.text()) : request;
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return failed.isNotFound()
        ? List.of("Write the key with \"consul kv put -check-ttl=30s KEY VALUE\" first.")
        : List.of();
  }
}

package org.consulkv.interop.migrate;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.base.process.ChildProcesses;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Token;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ChildProcess;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.json.JsonObject;

/// `consul migrate switch`.
final class MigrateSwitch extends ClientCommand {

  private final Flag from =
      flags.string("from", "ADDRESSES", "HTTP APIs of all Consul servers, separated by commas");
  private final SourceFlags source = new SourceFlags(flags);
  private final Flag stopCommand =
      flags.string("stop-command", "COMMAND", "Shell command that stops one Consul server");
  private final Flag dryRun = flags.toggle("dry-run", "Only runs the checks");
  private final Flag back = flags.toggle("back", "Rolls back to the Consul servers");
  private final Flag overwrite =
      flags.toggle("overwrite", "Discards data that the new servers already have");
  private final Flag force =
      flags.toggle("force", "Proceeds even if access control or, with -back, TTLs are lost");
  private final Flag keepKey = flags.toggle("keep-key", "Does not change the gossip key");
  private final Flag timeout =
      flags.duration("timeout", "5m", "Timeout for each request and each wait");

  private MigrateSwitch() {
    super(RequestScope.AGENT, "Error switching");
  }

  /// Returns the supertype, so that verifying the command table does not load this class.
  static Command create() {
    return new MigrateSwitch();
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul migrate switch -from=ADDRESSES [options]",
        "Replaces the Consul servers while their client agents keep running",
        """
        Checks the old and new servers, stops the Consul servers (-from) one by one,
        copies their state to the new servers (-http-addr), announces those to the
        agents, and rotates the gossip key. The token for Consul comes from
        -from-token-file, or else from CONSUL_FROM_TOKEN. The new servers need
        consul_clients.enabled, and must have joined Consul's pool. Begin with -dry-run.

        The stop command finds the server's node name in CONSUL_SERVER_NAME, and its IP
        address in CONSUL_SERVER_ADDR. Without one, you are asked to stop each server. A
        server must stop without leaving the cluster, and must not be restarted.

        If you run it again after the switch, the command only repeats its last steps,
        and changes the key again unless you add -keep-key. It exits with 1 if an agent
        has not called the new servers in time.
        """,
        "consul migrate switch -http-addr=new:8500 -from=a:8500,b:8500,c:8500 -dry-run",
        "consul migrate switch -http-addr=new:8500 -from=a:8500,b:8500,c:8500 -back");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    Duration limit = timeout.duration();
    if (!limit.isPositive()) {
      return terminal.fail("The -timeout must be positive");
    }
    if (back.isOn() && (stopCommand.isSet() || overwrite.isOn() || keepKey.isOn())) {
      return terminal.fail("-back excludes -stop-command, -overwrite and -keep-key");
    }
    if (back.isOn() && !from.text().isEmpty()) { // Consul then needs the token of the new servers
      for (String address : from.text().split(",", -1)) {
        requireTokenMayGoTo(address.strip(), terminal);
      }
    }
    Token token = source.token(terminal);
    var ours = new NewServers(client.withTimeout(limit), token);
    JsonObject status =
        explained(
            "-http-addr must name a consul-kv server that has a leader, and CONSUL_HTTP_TOKEN a"
                + " management token of it",
            ours::status);
    String mode = status.text("Mode");
    if (mode.equals("off")) {
      return terminal.fail("The server at -http-addr lacks the setting consul_clients.enabled");
    }
    if (mode.equals("serving")
        && !status.objects("Servers").getFirst().object("State").isTrue("Visible")) {
      return terminal.fail("The new servers have not been switched to; set the mode standby first");
    }
    try {
      return back.isOn()
          ? goBack(ours, token, terminal)
          : goForward(new Switch(ours, terminal, limit), mode, token, terminal);
    } catch (IOException e) {
      return terminal.fail("Error copying the snapshot: " + e.getMessage());
    }
  }

  private int goForward(Switch steps, String mode, Token token, Terminal terminal)
      throws IOException {
    OptionalLong pausedNanos = OptionalLong.empty();
    if (mode.equals("serving")) {
      terminal.print("The new servers already serve Consul's agents");
      if (dryRun.isOn()) {
        terminal.print(
            "Dry run: nothing was checked or changed; \"consul doctor\" checks the agents");
        return ExitCode.OK;
      }
    } else {
      OldCluster old = steps.check(oldServers(token, terminal), overwrite.isOn(), force.isOn());
      if (dryRun.isOn()) {
        return passed(terminal);
      }
      steps.move(old, server -> stop(server, terminal), force.isOn());
      pausedNanos = OptionalLong.of(old.pausedNanos());
    }
    return steps.finish(!keepKey.isOn(), pausedNanos) ? ExitCode.OK : ExitCode.FAILED;
  }

  private int goBack(NewServers ours, Token token, Terminal terminal) throws IOException {
    var steps =
        new SwitchBack(
            ours, oldServers(token, terminal), terminal, timeout.duration(), force.isOn());
    steps.check();
    if (dryRun.isOn()) {
      return passed(terminal);
    }
    steps.move(ours.api().token());
    return ExitCode.OK;
  }

  private static int passed(Terminal terminal) {
    terminal.print("Dry run: all checks passed, nothing was changed");
    return ExitCode.OK;
  }

  private List<OldServer> oldServers(Token token, Terminal terminal) {
    if (from.text().isEmpty()) {
      throw new CommandError("Missing -from flag");
    }
    return Stream.of(from.text().split(",", -1))
        .map(address ->
            explained(
                address
                    + " must be a Consul server, and CONSUL_FROM_TOKEN a management token of it",
                () ->
                    OldServer.at(
                        source
                            .client(address.strip(), token, terminal)
                            .withTimeout(timeout.duration()))))
        .toList();
  }

  /// Makes the first request to a server, whose failure alone would not show which one it was.
  private static <T> T explained(String requirement, Supplier<T> request) {
    try {
      return request.get();
    } catch (ClientError e) {
      throw new ClientError(e.text() + "; " + requirement);
    }
  }

  private void stop(OldServer server, Terminal terminal) {
    if (!stopCommand.isSet()) {
      terminal.print(
          "Stop " + server.name() + " at " + server.address() + " now, without \"consul leave\"");
      return;
    }
    ProcessBuilder builder =
        ChildProcesses.builder(
                List.of("/bin/sh", "-c", stopCommand.text()), childEnvironment(terminal))
            .inheritIO();
    builder.environment().put("CONSUL_SERVER_NAME", server.name());
    builder.environment().put("CONSUL_SERVER_ADDR", server.address());
    try (var process = ChildProcess.start(builder)) {
      if (!process.awaitEnd(timeout.duration())) {
        process.terminate(Duration.ZERO);
        throw new CommandError("The -stop-command timed out for " + server.name());
      }
      if (process.exitStatus() != 0) {
        throw new CommandError(
            "The -stop-command failed for " + server.name() + ": status " + process.exitStatus());
      }
    } catch (IOException e) {
      throw new CommandError("Failed to run the -stop-command: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandError("Interrupted");
    }
  }
}

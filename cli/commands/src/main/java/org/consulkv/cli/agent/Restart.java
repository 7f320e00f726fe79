package org.consulkv.cli.agent;

import java.time.Duration;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OneAgentCommand;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.SystemClock;

/// `consul restart`.
public final class Restart extends OneAgentCommand {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(50);

  public Restart() {
    super(RequestScope.AGENT, "Error restarting");
    explainSurplus("It stops the agent that it calls. Select another one with -http-addr.");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul restart [options]",
        "Stops the agent for a graceful restart",
        """
        The agent exits with status 1, without leaving the cluster. You or your process
        supervisor must start it again, with the same data directory. If a client agent
        is back within a minute, its services stay in discovery, and its sessions stay
        valid. Otherwise it is marked as failed. "consul lock" tolerates 7 s without an
        agent, unless you raise its -monitor-retry.

        With the systemd unit, use "systemctl restart consul" instead.
        """,
        "consul restart");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    try (Response response = client.put("/v1/agent/restart").send()) {
      if (response.status() == 404) {
        throw new CommandError(
            "Error restarting: this agent cannot restart gracefully, which needs consul-kv. "
                + "Stop it with SIGTERM, and start it again.");
      }
      response.expect(200);
      for (String warning : response.headers("X-Consul-Warning")) {
        terminal.error(
            "Warning: " + warning + ". The node fails unless it is back within seconds.");
      }
    }
    awaitStop(client);
    terminal.print("The agent has stopped for a restart. Start it with the same data directory.");
    return ExitCode.OK;
  }

  /// Returns when the agent refuses a connection, so that a script can start the next one.
  private static void awaitStop(Client client) {
    long endNanos = System.nanoTime() + STOP_TIMEOUT.toNanos();
    try {
      while (System.nanoTime() - endNanos < 0) {
        try (Response answer = client.withTimeout(STOP_TIMEOUT).get("/v1/agent/version").send()) {
          if (answer.hasKind(FailureKind.MISDIRECTED)) {
            return; // a load balancer finds only other agents
          }
        }
        SystemClock.INSTANCE.pause(POLL);
      }
    } catch (ClientError _) {
      return;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    throw new CommandError("Error restarting: the agent still answers. See its log.");
  }
}

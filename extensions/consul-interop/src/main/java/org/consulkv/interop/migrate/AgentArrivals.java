package org.consulkv.interop.migrate;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.consulkv.cli.command.Terminal;
import org.consulkv.protocol.json.JsonObject;

/// Waits until the new servers have answered each of Consul's agents, and reports the progress.
/// Only that answer ends the pause for the agent's clients.
///
/// Threading: confined to one thread.
final class AgentArrivals {
  private static final int NAMED_AGENTS = 20;
  private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(1);

  private final NewServers ours;
  private final Terminal terminal;
  private final OptionalLong pausedNanos;
  private long arrived;
  private List<String> awaited = List.of();

  /// The quarters of the agents whose arrival has been printed.
  private long printedQuarters;

  /// @param pausedNanos when the pause began, if that is known
  AgentArrivals(NewServers ours, Terminal terminal, OptionalLong pausedNanos) {
    this.ours = ours;
    this.terminal = terminal;
    this.pausedNanos = pausedNanos;
  }

  /// Returns whether all agents have arrived in time.
  boolean await(Duration limit) {
    boolean all = Requests.holdsWithin(limit, MAX_POLL_INTERVAL, this::poll);
    print();
    if (all && arrived > 0 && pausedNanos.isPresent()) {
      terminal.print(
          "Clients saw the pause until their agent reconnected, plus their own retry delay. An idle"
              + " agent reconnects late, which delays no client.");
    }
    awaited.stream()
        .limit(NAMED_AGENTS)
        .forEach(name -> terminal.error("No call from " + name + " yet; read its log"));
    return all;
  }

  private boolean poll() {
    JsonObject status = ours.status();
    arrived = status.number("Arrived");
    awaited = Requests.texts(status, "Awaited");
    if (awaited.isEmpty()) {
      return true;
    }
    long quarters = 4 * arrived / (arrived + awaited.size());
    if (quarters > printedQuarters) {
      printedQuarters = quarters;
      print();
    }
    return false;
  }

  private void print() {
    String count = "Agents that have reconnected: " + arrived + " of " + (arrived + awaited.size());
    terminal.print(
        pausedNanos.isPresent()
            ? count + ", " + Requests.since(pausedNanos.getAsLong()) + " after the pause began"
            : count);
  }
}

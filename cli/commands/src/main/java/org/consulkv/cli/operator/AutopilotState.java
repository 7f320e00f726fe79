package org.consulkv.cli.operator;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;

/// `consul operator autopilot state`.
public final class AutopilotState extends ClientCommand {
  private final OutputFormat format = outputFormatOfConsul();

  public AutopilotState() {
    super(RequestScope.DATACENTER, "Error querying Autopilot state");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator autopilot state [options]",
        "Reports whether each server is healthy",
        """
        Shows the leader, the voters, how many servers may fail, and the progress of
        each server. The exit status is 0 even if the cluster is unhealthy.
        """,
        "consul operator autopilot state -format=json");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {

    JsonObject state = client.get("/v1/operator/autopilot/state").sendOk().object();
    if (!format.printed(state, terminal)) {
      terminal.printLines(pretty(state));
    }
    return ExitCode.OK;
  }

  private static String[] pretty(JsonObject state) {
    List<String> lines = new ArrayList<>();
    String optimistic = state.text("OptimisticFailureTolerance");
    lines.add("Healthy:                      " + state.text("Healthy"));
    lines.add("Failure Tolerance:            " + state.text("FailureTolerance"));
    lines.add("Optimistic Failure Tolerance: " + (optimistic.isEmpty() ? "0" : optimistic));
    lines.add("Leader:                       " + state.text("Leader"));
    for (String group : List.of("Voters", "Standbys", "ReadReplicas")) {
      if (!state.list(group).isEmpty()) {
        lines.add(group + ":");
        state.list(group).forEach(id -> lines.add("   " + id));
      }
    }
    lines.add("Servers:");
    JsonObject servers = state.object("Servers");
    for (String id : servers.sortedNames()) {
      server(lines, id, servers.object(id));
    }
    return lines.toArray(String[]::new);
  }

  private static void server(List<String> lines, String id, JsonObject server) {
    lines.add("   " + id);
    lines.add("      Name:            " + server.text("Name"));
    lines.add("      Address:         " + server.text("Address"));
    lines.add("      Version:         " + server.text("Version"));
    lines.add("      Status:          " + server.text("Status"));
    lines.add("      Node Type:       " + server.text("NodeType"));
    lines.add("      Node Status:     " + server.text("NodeStatus"));
    lines.add("      Healthy:         " + server.text("Healthy"));
    if (server.get("Condition") instanceof JsonObject condition) {
      lines.add("      Condition:       " + RaftListPeers.conditionText(condition));
    }
    lines.add("      Last Contact:    " + server.text("LastContact"));
    lines.add("      Last Term:       " + server.text("LastTerm"));
    lines.add("      Last Index:      " + server.text("LastIndex"));
    JsonObject meta = server.object("Meta");
    if (!meta.names().isEmpty()) {
      lines.add("      Meta");
      for (String name : meta.sortedNames()) {
        lines.add("         " + Quoting.go(name) + ": " + Quoting.go(meta.text(name)));
      }
    }
  }
}

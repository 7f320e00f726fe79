package org.consulkv.cli.operator;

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
import org.consulkv.protocol.json.JsonWriter;

/// `consul operator autopilot state`.
public final class AutopilotState extends ClientCommand {
  private final OutputFormat format = outputFormat();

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
  protected boolean hasRecordedFormatError() {
    return true;
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    boolean json = format.isJson();
    JsonObject state = client.get("/v1/operator/autopilot/state").sendOk().object();
    terminal.print(json ? JsonWriter.indented(state, "    ") : pretty(state));
    return ExitCode.OK;
  }

  private static String pretty(JsonObject state) {
    StringBuilder text = new StringBuilder();
    line(text, "Healthy:                      ", state.text("Healthy"));
    line(text, "Failure Tolerance:            ", state.text("FailureTolerance"));
    line(text, "Optimistic Failure Tolerance: ", zero(state.text("OptimisticFailureTolerance")));
    line(text, "Leader:                       ", state.text("Leader"));
    list(text, "Voters:", state, "Voters");
    list(text, "Standbys:", state, "Standbys");
    list(text, "ReadReplicas:", state, "ReadReplicas");
    text.append("Servers:\n");
    JsonObject servers = state.object("Servers");
    for (String id : servers.sortedNames()) {
      server(text, id, servers.object(id));
    }
    text.setLength(text.length() - 1);
    return text.toString();
  }

  private static void server(StringBuilder text, String id, JsonObject server) {
    text.append("   ").append(id).append('\n');
    line(text, "      Name:            ", server.text("Name"));
    line(text, "      Address:         ", server.text("Address"));
    line(text, "      Version:         ", server.text("Version"));
    line(text, "      Status:          ", server.text("Status"));
    line(text, "      Node Type:       ", server.text("NodeType"));
    line(text, "      Node Status:     ", server.text("NodeStatus"));
    line(text, "      Healthy:         ", server.text("Healthy"));
    if (server.get("Condition") instanceof JsonObject condition) {
      line(text, "      Condition:       ", RaftListPeers.conditionText(condition));
    }
    line(text, "      Last Contact:    ", server.text("LastContact"));
    line(text, "      Last Term:       ", server.text("LastTerm"));
    line(text, "      Last Index:      ", server.text("LastIndex"));
    JsonObject meta = server.object("Meta");
    if (!meta.names().isEmpty()) {
      text.append("      Meta\n");
      for (String name : meta.sortedNames()) {
        line(text, "         " + Quoting.go(name) + ": ", Quoting.go(meta.text(name)));
      }
    }
  }

  private static void list(StringBuilder text, String heading, JsonObject state, String name) {
    List<?> ids = state.list(name);
    if (ids.isEmpty()) {
      return;
    }
    text.append(heading).append('\n');
    for (Object id : ids) {
      text.append("   ").append(id).append('\n');
    }
  }

  private static void line(StringBuilder text, String heading, String value) {
    text.append(heading).append(value).append('\n');
  }

  private static String zero(String number) {
    return number.isEmpty() ? "0" : number;
  }
}

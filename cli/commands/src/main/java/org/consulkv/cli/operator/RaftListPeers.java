package org.consulkv.cli.operator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Color;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// `consul operator raft list-peers`.
public final class RaftListPeers extends ClientCommand {
  private static final String PATH = "/v1/operator/raft/configuration";

  private final Flag detailed =
      flags.toggle("detailed", "Adds the last index of each server, and how far it is behind");
  private final OutputFormat format = outputFormat();

  public RaftListPeers() {
    super(RequestScope.DATACENTER, "Error getting peers");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator raft list-peers [options]",
        "Lists the servers in the Raft group",
        """
        Shows the ID and address of each server, which one leads, and which ones vote.
        If there is no leader, add -stale. Only a leader knows the indexes of -detailed.
        """,
        "consul operator raft list-peers -stale");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    List<JsonObject> servers = servers(client, terminal);
    noteUnreachable(servers, terminal);
    Map<String, JsonObject> health = detailed.isOn() ? health(client) : Map.of();
    if (format.isJson()) {
      for (JsonObject server : servers) {
        JsonObject report = health.get(server.text("ID"));
        if (report != null) {
          server.put("LastIndex", report.number("LastIndex"));
        }
      }
      OutputFormat.printJson(servers, terminal);
      return ExitCode.OK;
    }
    var table = new Columns();
    List<String> head =
        new ArrayList<>(List.of("Node", "ID", "Address", "State", "Voter", "RaftProtocol"));
    if (detailed.isOn()) {
      head.addAll(List.of("Commit Index", "Trails Leader By"));
    }
    table.row(head);
    for (JsonObject server : servers) {
      List<String> row =
          new ArrayList<>(
              List.of(
                  server.text("Node").isEmpty() ? "(unknown)" : server.text("Node"),
                  server.text("ID"),
                  server.text("Address"),
                  server.isTrue("Leader") ? "leader" : "follower",
                  server.isTrue("Voter") ? "true" : "false",
                  server.text("ProtocolVersion").isEmpty()
                      ? "<=1"
                      : server.text("ProtocolVersion")));
      if (detailed.isOn()) {
        row.addAll(progress(server.text("ID"), health));
      }
      table.row(row);
      if (server.get("Condition") instanceof JsonObject condition) {
        terminal.error("Warning: " + row.getFirst() + " is degraded: " + conditionText(condition));
      }
    }
    Color.printTable(table.toString(), "State", terminal);
    return ExitCode.OK;
  }

  /// Without a leader the command fails, but first names the peers that are missing.
  private static List<JsonObject> servers(Client client, Terminal terminal) {
    try {
      return client.get(PATH).sendOk().object().objects("Servers");
    } catch (ClientError e) {
      if (e.kind() == FailureKind.NO_LEADER) {
        try (Response stale = client.get(PATH).param("stale", "").send()) {
          noteUnreachable(
              stale.status() == 200 ? stale.object().objects("Servers") : List.of(), terminal);
        }
      }
      throw e;
    }
  }

  private static void noteUnreachable(List<JsonObject> servers, Terminal terminal) {
    for (JsonObject server : servers) {
      if (server.isTrue("Unreachable")) {
        terminal.error(
            "Warning: "
                + server.text("Node")
                + " at "
                + server.text("Address")
                + " is unreachable");
      }
    }
  }

  static String conditionText(JsonObject condition) {
    return condition.text("Cause")
        + " ("
        + condition.text("Detail")
        + "); "
        + condition.text("Advice");
  }

  /// Autopilot's report of each server by its ID. The status is 429 while one is unhealthy.
  private static Map<String, JsonObject> health(Client client) {
    Response response = client.get("/v1/operator/autopilot/health").sendExpecting(200, 429);
    Map<String, JsonObject> servers = new HashMap<>();
    response.object().objects("Servers").forEach(server -> servers.put(server.text("ID"), server));
    return servers;
  }

  private static List<String> progress(String id, Map<String, JsonObject> health) {
    JsonObject server = health.get(id);
    if (server == null) {
      return List.of("-", "-");
    }
    long index = server.number("LastIndex");
    long behind = 0;
    for (JsonObject other : health.values()) {
      if (other.isTrue("Leader")) {
        behind = Math.max(0, other.number("LastIndex") - index);
      }
    }
    String trail = behind + (behind == 1 ? " commit" : " commits");
    return List.of(Long.toString(index), server.isTrue("Leader") ? "-" : trail);
  }
}

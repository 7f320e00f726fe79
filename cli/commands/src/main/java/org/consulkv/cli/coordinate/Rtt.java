package org.consulkv.cli.coordinate;

import java.util.List;
import java.util.Locale;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.json.JsonNumber;
import org.consulkv.protocol.json.JsonObject;

/// `consul rtt`.
public final class Rtt extends ClientCommand {
  private final Flag wan =
      flags.toggle("wan", "Compares servers in the WAN pool, named NODE.DATACENTER");
  private final OutputFormat format = outputFormat();

  public Rtt() {
    super(RequestScope.AGENT, "Error getting coordinates");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul rtt [options] NODE [NODE]",
        "Estimates the latency between two nodes",
        """
        The round-trip time is computed from network coordinates; no packet is sent
        between the nodes. If you name one node, the other is the agent.
        """,
        "consul rtt web-1 db-1",
        "consul rtt -wan server-1.dc1 server-1.dc2");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.isEmpty() || arguments.size() > 2) {
      return failWithHelp("One or two node names must be specified", terminal);
    }
    String first = arguments.get(0);
    String second = arguments.size() > 1 ? arguments.get(1) : self(client);
    Coordinate from = wan.isOn() ? inWan(client, first) : inLan(client, first);
    Coordinate to = wan.isOn() ? inWan(client, second) : inLan(client, second);
    var millis = new JsonNumber(String.format(Locale.ROOT, "%.3f", from.secondsTo(to) * 1000));
    JsonObject json =
        new JsonObject().put("From", first).put("To", second).put("Milliseconds", millis);
    String pool = wan.isOn() ? "WAN" : "LAN";
    String text = "Estimated " + first + " <-> " + second + " rtt: " + millis.text();
    format.print(json, text + " ms (using " + pool + " coordinates)", terminal);
    return ExitCode.OK;
  }

  private String self(Client client) {
    JsonObject config = client.get("/v1/agent/self").sendOk().object().object("Config");
    String name = config.text("NodeName");
    return wan.isOn() ? name + "." + config.text("Datacenter") : name;
  }

  private static Coordinate inLan(Client client, String name) {
    for (JsonObject entry : client.get("/v1/coordinate/nodes").sendOk().objects()) {
      if (entry.text("Node").equals(name)) {
        return Coordinate.of(entry.object("Coord"));
      }
    }
    if (NodeNames.isVirtual(name)) {
      throw new CommandError(
          "The node _agentless is virtual: it is not a machine, and has no coordinate");
    }
    throw missing(name);
  }

  private static Coordinate inWan(Client client, String name) {
    int dot = name.lastIndexOf('.');
    if (dot < 0) {
      throw new CommandError("Node names must be specified as <node name>.<datacenter> with -wan");
    }
    String datacenter = name.substring(dot + 1);
    String node = name.substring(0, dot);
    for (JsonObject area : client.get("/v1/coordinate/datacenters").sendOk().objects()) {
      if (!area.text("Datacenter").equals(datacenter)) {
        continue;
      }
      for (JsonObject entry : area.objects("Coordinates")) {
        if (entry.text("Node").equals(node) || entry.text("Node").equals(name)) {
          return Coordinate.of(entry.object("Coord"));
        }
      }
    }
    throw missing(name);
  }

  private static CommandError missing(String name) {
    return new CommandError(
        "Could not find a coordinate for node " + Quoting.go(name),
        List.of("\"consul members\" lists the names of the nodes."));
  }
}

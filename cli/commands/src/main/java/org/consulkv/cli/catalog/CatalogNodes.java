package org.consulkv.cli.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// `consul catalog nodes`.
public final class CatalogNodes extends ClientCommand {
  private static final int SHORT_ID = 8;

  private final Flag detailed =
      flags.toggle("detailed", "Prints full IDs, tagged addresses and metadata");
  private final Flag filter =
      flags.string(
          "filter", "EXPRESSION", "Lists only nodes that match, such as 'Meta.rack == r1'");
  private final Flag near =
      flags.string("near", "NODE", "Sorts by round-trip time from NODE; _agent means the agent");
  private final Flag nodeMeta =
      flags.list("node-meta", "KEY=VALUE", "Lists only nodes with this metadata");
  private final Flag service =
      flags.string("service", "NAME", "Lists the node of each instance of this service");
  private final OutputFormat format = outputFormat();

  public CatalogNodes() {
    super(RequestScope.DATACENTER, "Error listing nodes");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul catalog nodes [options]",
        "Lists the registered nodes",
        """
        Prints a table with the name, ID, address and datacenter of each node, sorted by
        name. An empty result is not an error. Agentless instances are on no machine:
        only -service lists them, as "(no agent)" with their own address.
        """,
        "consul catalog nodes -service=web -near=_agent");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    boolean byService = !service.text().isEmpty();
    Request request =
        client.get(
            byService
                ? "/v1/catalog/service/" + PercentEncoding.segment(service.text())
                : "/v1/catalog/nodes");
    NodeMeta.add(request, nodeMeta);
    request.paramIfGiven("near", near.text());
    request.paramIfGiven("filter", filter.text());
    List<JsonObject> nodes = new ArrayList<>(request.sendOk().objects());
    if (!byService
        && !format.isJson()
        && nodes.removeIf(NodeNames::isVirtual)
        && terminal.isScreen()) {
      terminal.hint(
          "\"consul catalog services -agentless\" lists the services that have no agent.");
    }
    if (nodes.isEmpty() && !format.isJson()) {
      terminal.error("No nodes match the given query - try expanding your search.");
      return ExitCode.OK;
    }
    if (near.text().isEmpty()) {
      nodes.sort(Comparator.comparing((JsonObject node) -> node.text("Node")));
    }
    format.print(
        nodes, detailed.isOn() ? detailedTable(nodes, byService) : shortTable(nodes), terminal);
    return ExitCode.OK;
  }

  private static String shortTable(List<JsonObject> nodes) {
    Columns table = new Columns().row("Node", "ID", "Address", "DC");
    for (JsonObject node : nodes) {
      String id = node.text("ID");
      table.row(
          NodeNames.shown(node),
          id.substring(0, Math.min(SHORT_ID, id.length())),
          address(node),
          node.text("Datacenter"));
    }
    return table.toString();
  }

  private static String detailedTable(List<JsonObject> nodes, boolean byService) {
    Columns table = new Columns().row("Node", "ID", "Address", "DC", "TaggedAddresses", "Meta");
    for (JsonObject node : nodes) {
      table.row(
          NodeNames.shown(node),
          node.text("ID"),
          address(node),
          node.text("Datacenter"),
          pairs(node.object("TaggedAddresses")),
          pairs(node.object(byService ? "NodeMeta" : "Meta")));
    }
    return table.toString();
  }

  private static String address(JsonObject node) {
    return node.text(NodeNames.isVirtual(node) ? "ServiceAddress" : "Address");
  }

  private static String pairs(JsonObject map) {
    return map.names().stream()
        .map(name -> name + "=" + map.text(name))
        .sorted()
        .collect(Collectors.joining(", "));
  }
}

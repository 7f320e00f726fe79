package org.consulkv.cli.catalog;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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

/// `consul catalog services`.
public final class CatalogServices extends ClientCommand {
  private final Flag agentless =
      flags.toggle("agentless", "Lists only the services with instances that have no agent");
  private final Flag node = flags.string("node", "NODE", "Lists only the services of this node");
  private final Flag nodeMeta =
      flags.list(
          "node-meta",
          "KEY=VALUE",
          "Considers only nodes with this metadata; no effect with -node");
  private final Flag tags = flags.toggle("tags", "Adds the tags of all instances to each name");
  private final OutputFormat format = outputFormat();

  public CatalogServices() {
    super(RequestScope.NAMESPACE, "Error listing services");
    explainSurplus("\"consul catalog service SERVICE\" lists the instances of one service.");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul catalog services [options]",
        "Lists the registered services",
        """
        The names are sorted. An empty result is not an error.
        """,
        "consul catalog services -tags");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {

    if (agentless.isOn() && (node.isSet() || nodeMeta.isSet())) {
      return terminal.fail("-agentless cannot be combined with -node or -node-meta");
    }
    String host = agentless.isOn() ? NodeNames.VIRTUAL : node.text();
    Map<String, Set<String>> found = host.isEmpty() ? inCatalog(client) : onNode(client, host);
    if (format.isJson()) {
      var services = new JsonObject();
      found.forEach((name, all) -> services.put(name, List.copyOf(all)));
      OutputFormat.printJson(services, terminal);
      return ExitCode.OK;
    }
    if (found.isEmpty()) {
      terminal.error("No services match the given query - try expanding your search.");
      return ExitCode.OK;
    }
    Columns table = new Columns();
    found.forEach((name, all) -> table.row(name, tags.isOn() ? String.join(",", all) : ""));
    terminal.printText(table.toString());
    return ExitCode.OK;
  }

  private Map<String, Set<String>> inCatalog(Client client) {
    Request request = client.get("/v1/catalog/services");
    NodeMeta.add(request, nodeMeta);
    Map<String, Set<String>> found = new TreeMap<>();
    JsonObject services = request.sendOk().object();
    for (String name : services.names()) {
      add(found, name, services.list(name));
    }
    return found;
  }

  private static Map<String, Set<String>> onNode(Client client, String host) {
    Map<String, Set<String>> found = new TreeMap<>();
    Request request = client.get("/v1/catalog/node/" + PercentEncoding.segment(host));
    JsonObject services = request.sendOk().object().object("Services");
    for (String id : services.names()) {
      JsonObject service = services.object(id);
      add(found, service.text("Service"), service.list("Tags"));
    }
    return found;
  }

  private static void add(Map<String, Set<String>> found, String name, List<?> tags) {
    Set<String> all = found.computeIfAbsent(name, key -> new TreeSet<>());
    for (Object tag : tags) {
      all.add(String.valueOf(tag));
    }
  }
}

package org.consulkv.cli.catalog;

import java.util.List;
import org.consulkv.base.text.AddressFormat;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.NodeNames;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonObject;

/// `consul catalog service`.
public final class CatalogService extends ClientCommand {
  private final Flag passing = flags.toggle("passing", "Lists only the healthy instances");
  private final Flag tags = flags.list("tag", "TAG", "Lists only instances with this tag");
  private final OutputFormat format = outputFormat();

  public CatalogService() {
    super(RequestScope.NAMESPACE, "Error listing instances");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul catalog service [options] SERVICE",
        "Shows the instances of a service, with their addresses and health",
        """
        The status is the worst of the checks of the instance and of its node. "consul
        health SERVICE" shows why one fails. An empty result is not an error.
        """,
        "consul catalog service web",
        "consul catalog service -passing -tag=v2 web");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.isEmpty() || arguments.getFirst().isEmpty()) {
      return terminal.fail("Missing SERVICE argument. \"consul catalog services\" lists the names");
    }
    refuseSecondArgument(arguments);
    String name = arguments.getFirst();
    Request request = client.get("/v1/health/service/" + PercentEncoding.segment(name));
    tags.all().forEach(tag -> request.param("tag", tag));
    List<JsonObject> instances =
        (passing.isOn() ? request.param("passing", "") : request).sendOk().objects();
    if (format.printed(instances, terminal)) {
      return ExitCode.OK;
    }
    if (instances.isEmpty()) {
      terminal.error("No instances of " + Quoting.go(name) + " match the query.");
      noteSimilar(name, client, terminal);
      return ExitCode.OK;
    }
    Columns table = new Columns().row("ID", "Node", "Address", "Status", "Tags");
    for (JsonObject instance : instances) {
      JsonObject service = instance.object("Service");
      JsonObject node = instance.object("Node");
      String host = (service.text("Address").isEmpty() ? node : service).text("Address");
      List<String> statuses =
          JsonObject.objectsOf(instance.list("Checks")).stream()
              .map(it -> it.text("Status"))
              .toList();
      table.row(
          service.text("ID"),
          NodeNames.shown(node),
          AddressFormat.hostPort(host, (int) service.number("Port")),
          statuses.contains("critical")
              ? "critical"
              : statuses.contains("warning") ? "warning" : "passing",
          String.join(",", service.list("Tags").stream().map(JsonObject::textOf).toList()));
    }
    terminal.print(table.toString());
    return ExitCode.OK;
  }

  private static void noteSimilar(String name, Client client, Terminal terminal) {
    if (terminal.isScreen()
        && client.get("/v1/catalog/services").sendOk().json() instanceof JsonObject services) {
      Choices.nearest(name, services.names())
          .filter(nearest -> !nearest.equalsIgnoreCase(name))
          .ifPresent(nearest -> terminal.hint("Did you mean " + Quoting.go(nearest) + "?"));
    }
  }
}

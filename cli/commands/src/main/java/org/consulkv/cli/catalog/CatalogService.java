package org.consulkv.cli.catalog;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.net.AddressFormat;
import org.consulkv.process.ExitCode;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.api.HealthCalls;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.rollout.Instance;
import org.consulkv.rollout.RolloutText;

/// `consul catalog service`.
public final class CatalogService extends ClientCommand {
  /// Before the tags, which may be empty or long.
  private static final int VERSION_COLUMN = 4;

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

        For instances of "consul services run -config", it also shows the version of the
        configuration that each runs, refusals with their reasons, and stopped rollouts.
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
    Request request = HealthCalls.service(client, name);
    tags.all().forEach(tag -> request.param("tag", tag));
    List<JsonObject> instances = request.paramIf(passing.isOn(), "passing", "").sendOk().objects();
    if (format.printed(instances, terminal)) {
      return ExitCode.OK;
    }
    if (instances.isEmpty()) {
      terminal.error("No instances of " + Quoting.go(name) + " match the query.");
      noteSimilar(name, client, terminal);
      return ExitCode.OK;
    }
    List<Instance> readers = instances.stream().map(Instance::of).toList();
    terminal.printText(table(instances, readers).toString());
    List<String> problems = RolloutText.problems(readers);
    if (!problems.isEmpty()) {
      terminal.printText("\n" + String.join("\n", problems));
    }
    return ExitCode.OK;
  }

  /// @param readers the same instances, in the same order
  private static Columns table(List<JsonObject> instances, List<Instance> readers) {
    boolean hasVersions = readers.stream().anyMatch(it -> it.publication() != null);
    Columns table = new Columns();
    List<String> titles = new ArrayList<>(List.of("ID", "Node", "Address", "Status", "Tags"));
    if (hasVersions) {
      titles.add(VERSION_COLUMN, "Config");
    }
    table.row(titles);
    for (int i = 0; i < instances.size(); i++) {
      List<String> cells = new ArrayList<>(cells(instances.get(i)));
      if (hasVersions) {
        cells.add(VERSION_COLUMN, RolloutText.version(readers.get(i)));
      }
      table.row(cells);
    }
    return table;
  }

  private static List<String> cells(JsonObject instance) {
    JsonObject service = instance.object("Service");
    JsonObject node = instance.object("Node");
    String host = (service.text("Address").isEmpty() ? node : service).text("Address");
    List<String> statuses =
        instance.objects("Checks").stream().map(it -> it.text("Status")).toList();
    return List.of(
        service.text("ID"),
        NodeNames.shown(node),
        AddressFormat.hostPort(host, (int) service.number("Port")),
        statuses.contains("critical")
            ? "critical"
            : statuses.contains("warning") ? "warning" : "passing",
        String.join(",", service.list("Tags").stream().map(JsonObject::textOf).toList()));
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

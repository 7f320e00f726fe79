package org.consulkv.cli.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// `consul operator usage instances`.
public final class UsageInstances extends ClientCommand {
  private static final String BILLABLE = "BillableServiceInstances";

  private final Flag all = flags.toggle("all-datacenters", "Counts in every datacenter");
  private final Flag billable =
      flags.toggle("billable", "Prints only the nodes and the ordinary services");
  private final Flag connect =
      flags.toggle("connect", "Prints only the proxies, gateways and native services");
  private final OutputFormat format = outputFormat();

  public UsageInstances() {
    super(RequestScope.DATACENTER, "Error fetching usage information");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator usage instances [options]",
        "Counts the nodes, services and instances in the catalog",
        """
        "Billable" is Consul's word for instances that are not proxies, gateways or
        servers. With ACLs, you need the permission operator:read.
        """,
        "consul operator usage instances -all-datacenters");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (billable.isOn() && connect.isOn()) {
      return terminal.fail("Cannot specify both -billable and -connect");
    }
    Request request = client.get("/v1/operator/usage");
    request.paramIf(all.isOn(), "global", "true");
    JsonObject answer = request.sendOk().object().object("Usage");
    if (format.printed(answer, terminal)) {
      return ExitCode.OK;
    }
    Map<String, JsonObject> usage = new TreeMap<>();
    answer.names().forEach(name -> usage.put(name, answer.object(name)));
    List<String> blocks = new ArrayList<>();
    if (!connect.isOn()) {
      blocks.addAll(List.of(totals(usage), services(usage), nodes(usage)));
    }
    if (!billable.isOn()) {
      blocks.add(mesh(usage));
    }
    terminal.printText(String.join("\n\n", blocks));
    return ExitCode.OK;
  }

  private static String totals(Map<String, JsonObject> usage) {
    var text = new StringBuilder("Billable Service Instances Total: " + sum(usage, BILLABLE));
    usage.forEach((name, one) ->
        text.append("\n" + name + " Billable Service Instances: " + one.number(BILLABLE)));
    return text.toString();
  }

  private String services(Map<String, JsonObject> usage) {
    var table = new Columns();
    row(table, "Datacenter", "Services", "Service instances");
    usage.forEach((name, one) -> row(table, name, one.text("Services"), one.text(BILLABLE)));
    if (all.isOn()) {
      row(table, "Total", sum(usage, "Services"), sum(usage, BILLABLE));
    }
    return "Billable Services\n" + table;
  }

  private static String nodes(Map<String, JsonObject> usage) {
    Columns table = new Columns().row("Datacenter", "Count");
    usage.forEach((name, one) -> table.row(name, Long.toString(machines(one))));
    long total = usage.values().stream().mapToLong(UsageInstances::machines).sum();
    return "Nodes\n" + table.row("Total", Long.toString(total));
  }

  private static long machines(JsonObject usage) {
    return usage.number("Nodes") - usage.number("VirtualNodes");
  }

  private String mesh(Map<String, JsonObject> usage) {
    var table = new Columns();
    row(table, "Datacenter", "Type", "Service instances");
    usage.forEach((name, one) -> {
      JsonObject kinds = one.object("ConnectServiceInstances");
      kinds.names().forEach(kind -> row(table, name, kind, kinds.text(kind)));
    });
    return "Connect Services\n" + table;
  }

  /// Only the tables of all datacenters have a column for it.
  private void row(Columns table, String datacenter, String first, String second) {
    var _ = all.isOn() ? table.row(datacenter, first, second) : table.row(first, second);
  }

  private static String sum(Map<String, JsonObject> usage, String field) {
    return Long.toString(usage.values().stream().mapToLong(one -> one.number(field)).sum());
  }
}

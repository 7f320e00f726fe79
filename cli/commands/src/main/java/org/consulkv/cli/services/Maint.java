package org.consulkv.cli.services;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.api.HealthCalls;
import org.consulkv.protocol.api.RegistrationCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.RegistrationMode;

/// `consul maint`.
public final class Maint extends ClientCommand {
  private static final String NODE_CHECK = "_node_maintenance";
  private static final String SERVICE_CHECK = "_service_maintenance:";

  // Filters, because the virtual node may have all instances of a datacenter.
  private static final String NO_SERVICE = "ID == \"\"";
  private static final String IN_MAINTENANCE = "CheckID contains \"_maintenance\"";

  private final Flag agentless =
      flags.toggle("agentless", "Applies to agentless instances, through any agent");
  private final Flag disable = flags.toggle("disable", "Disables maintenance mode");
  private final Flag enable = flags.toggle("enable", "Enables maintenance mode");
  private final Flag node =
      flags.string(
          "node", "NAME", "Applies to this node of the catalog instead of the agent's own");
  private final Flag reason =
      flags.string("reason", "TEXT", "With -enable, a note that the check shows");
  private final Flag service =
      flags.string("service", "ID", "Applies to this instance instead of the whole node");
  private final OutputFormat format = outputFormat();

  public Maint() {
    super(RequestScope.AGENT, "Error querying Consul agent");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul maint [options]",
        "Shows, enables or disables maintenance mode",
        """
        Maintenance adds a critical check, so DNS and queries for healthy instances
        leave out the node or service. Without -enable and -disable, the command lists
        what is in maintenance on this agent.

        With -node, the servers forward the change to that node's agent, which must be
        running. For a node without an agent, they change the catalog. Through a load
        balancer, the command needs -node, except for agentless instances.
        """,
        "consul maint -enable -service=web-1 -reason='disk replacement'",
        "consul maint -disable -service=web-1",
        "consul maint -enable -agentless -service=database",
        "consul maint -enable -node=db-2 -reason='kernel update'");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (enable.isOn() && disable.isOn()) {
      return terminal.fail("Only one of -enable or -disable may be provided");
    }
    if (!enable.isOn() && reason.isSet()) {
      return terminal.fail("Reason may only be provided with -enable");
    }
    if (node.isSet() && node.text().isEmpty()) {
      return terminal.fail("-node requires the name of a node");
    }
    if (agentless.isOn() && node.isSet()) {
      return terminal.fail("Only one of -agentless or -node may be provided");
    }
    if (!enable.isOn() && !disable.isOn()) {
      if (service.isSet()) {
        return terminal.fail("-service requires -enable or -disable");
      }
      return node.isSet() ? showNode(client, terminal) : show(client, terminal);
    }
    return change(client.forOneAgent(""), terminal);
  }

  private int change(Client client, Terminal terminal) {
    boolean ofNode = service.text().isEmpty();
    if (ofNode && agentless.isOn()) {
      return terminal.fail("-agentless requires -service with the ID of an instance");
    }
    RegistrationMode placement =
        ofNode || node.isSet() ? RegistrationMode.DEFAULT : ServiceFlags.placement(agentless);
    String what = ofNode ? "node" : "service";
    Request request = request(client).param("enable", enable.isOn() ? "true" : "false");
    request.paramIf(enable.isOn(), "reason", reason.text());
    try {
      placement.change(request);
    } catch (ClientError e) {
      String verb = enable.isOn() ? "enabling " : "disabling ";
      return terminal.fail("Error " + verb + what + " maintenance: " + e.text());
    }
    String now = " maintenance is now " + (enable.isOn() ? "enabled" : "disabled");
    terminal.print(ofNode ? "Node" + now : "Service" + now + " for " + Quoting.go(service.text()));
    return ExitCode.OK;
  }

  private Request request(Client client) {
    if (node.isSet()) {
      Request request =
          client.put("/v1/catalog/maintenance/" + PercentEncoding.segment(node.text()));
      return service.isSet() ? request.param("service", service.text()) : request;
    }
    return service.text().isEmpty()
        ? client.put("/v1/agent/maintenance")
        : RegistrationCalls.maintenance(client, service.text());
  }

  private int show(Client client, Terminal terminal) {
    RegistrationMode placement = ServiceFlags.placement(agentless);
    String ownNode = NodeNames.VIRTUAL;
    try {
      if (placement != RegistrationMode.AGENTLESS) {
        ownNode = nameOf(client.forOneAgent(""));
      }
    } catch (ClientError e) {
      if (e.kind() != FailureKind.MISDIRECTED
          || placement != RegistrationMode.DEFAULT
          || !RegistrationMode.isAgentlessByDefault(client)) {
        throw e;
      }
      terminal.error(
          "Warning: Through a load balancer, only agentless instances are listed. For a node, add"
              + " -node=NAME.");
      placement = RegistrationMode.AGENTLESS;
    }
    List<JsonObject> found = checks(placement, ownNode, client);
    try {
      if (placement == RegistrationMode.DEFAULT && RegistrationMode.isAgentlessByDefault(client)) {
        found.addAll(checks(RegistrationMode.AGENTLESS, ownNode, client));
      }
    } catch (ClientError e) {
      // The agent's own instances must not depend on the servers.
      terminal.error("Warning: Agentless instances are missing: " + e.text());
    }
    return print(found, terminal);
  }

  private static List<JsonObject> checks(
      RegistrationMode placement, String ownNode, Client client) {
    JsonObject checks = placement.read(RegistrationCalls.checks(client, IN_MAINTENANCE));
    List<JsonObject> found = new ArrayList<>();
    for (String id : checks.names()) {
      JsonObject check = checks.object(id);
      String nodeName = NodeNames.isVirtual(check.text("Node")) ? NodeNames.VIRTUAL : ownNode;
      found.add(check.put("Node", nodeName).put("CheckID", id));
    }
    return found;
  }

  private static String nameOf(Client agent) {
    return agent.get("/v1/agent/self").sendOk().object().object("Config").text("NodeName");
  }

  private int showNode(Client client, Terminal terminal) {
    String name = PercentEncoding.segment(node.text());
    Request lookup = client.get("/v1/catalog/node/" + name).param("filter", NO_SERVICE);
    if (!(lookup.sendOk().json() instanceof JsonObject found)) {
      return terminal.fail(
          "Node " + Quoting.go(node.text()) + " does not exist, or the token may not read it");
    }
    Request checks = HealthCalls.node(client, found.object("Node").text("Node"));
    return print(checks.param("filter", IN_MAINTENANCE).sendOk().objects(), terminal);
  }

  /// Prints those of the checks that stand for maintenance mode.
  private int print(List<JsonObject> checks, Terminal terminal) {
    List<JsonObject> shown =
        checks.stream()
            .filter(check ->
                check.text("CheckID").equals(NODE_CHECK)
                    || check.text("CheckID").startsWith(SERVICE_CHECK))
            .toList();
    if (format.printed(shown, terminal)) {
      return ExitCode.OK;
    }
    for (JsonObject check : shown) {
      boolean isNode = check.text("CheckID").equals(NODE_CHECK);
      terminal.printLines(
          isNode ? "Node:" : "Service:",
          isNode ? "  Name:   " + check.text("Node") : "  ID:     " + check.text("ServiceID"),
          "  Reason: " + check.text("Notes"),
          "");
    }
    return ExitCode.OK;
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return failed.isNotFound() && failed.path().startsWith("/v1/agent/service/")
        ? List.of(ServicesDeregister.INSTANCE_IDS)
        : List.of();
  }
}

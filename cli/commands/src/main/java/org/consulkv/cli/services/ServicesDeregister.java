package org.consulkv.cli.services;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OneAgentCommand;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.api.RegistrationCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.RegistrationMode;

/// `consul services deregister`.
public final class ServicesDeregister extends OneAgentCommand {
  static final String INSTANCE_IDS =
      "Give the ID of an instance on this agent; \"consul catalog service NAME\" lists IDs and"
          + " nodes. For an instance with no agent, give -agentless.";

  private final Flag id =
      flags.string("id", "ID", "ID of the instance; by default, the ID is the service name");
  private final Flag agentless =
      flags.toggle("agentless", "Removes an agentless instance, through any agent");

  private final ServiceFiles files;

  public ServicesDeregister(ServiceFiles files) {
    super(RequestScope.NAMESPACE, "Error deregistering service");
    this.files = files;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul services deregister [options] [PATH...]",
        "Deregisters services from the agent",
        """
        Specify either -id, or the files or directories that define the services. The
        request is for the agent itself, so -datacenter and -stale have no effect.
        """,
        "consul services deregister -id=web-1",
        "consul services deregister web.hcl",
        "consul services deregister -agentless -id=database");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.isEmpty() && id.text().isEmpty()) {
      return terminal.fail("Service deregistration requires at least one argument or -id.");
    }
    if (!arguments.isEmpty() && !id.text().isEmpty()) {
      return terminal.fail("Service deregistration requires arguments or -id, not both.");
    }
    List<String> ids = new ArrayList<>();
    if (arguments.isEmpty()) {
      ids.add(id.text());
    }
    for (String file : arguments) {

      for (JsonObject service :
          files.read(file, "To remove an instance by its ID, give -id=", _ -> {})) {
        ids.add(RegistrationMode.idOf(service));
      }
    }
    for (String service : ids) {
      try {
        ServiceFlags.placement(agentless).change(RegistrationCalls.deregister(client, service));
      } catch (ClientError e) {
        return terminal.fail(
            "Error deregistering service " + Quoting.go(service) + ": " + e.text());
      }
      terminal.print("Deregistered service: " + service);
    }
    return ExitCode.OK;
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return failed.isNotFound() ? List.of(INSTANCE_IDS) : List.of();
  }
}

package org.consulkv.cli.services;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OneAgentCommand;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagError;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.api.RegistrationCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.Registrant;
import org.consulkv.protocol.presence.RegistrationMode;

/// `consul services register`.
public final class ServicesRegister extends OneAgentCommand {
  private final ServiceFlags serviceFlags = new ServiceFlags(flags, "the name");
  private final Flag takeover =
      flags.toggle("takeover", "Replaces an agentless instance that passes at another address");
  private final ServiceFiles files;

  public ServicesRegister(ServiceFiles files) {
    super(RequestScope.NAMESPACE, "Error registering service");
    this.files = files;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul services register [options] [PATH...]",
        "Registers services with the agent, or replaces them",
        """
        Describe one service with -name and the other options, or give files or
        directories with service blocks in HCL or JSON. Only files can define health
        checks. With files, the options that describe a service have no effect.

        With -agentless, or if the agent has that setting, the instance outlives the
        agent, the servers run its checks, and its ID must be unique in the datacenter.

        The request is for the agent itself, so -datacenter and -stale have no effect.
        """,
        "consul services register -name=web -port=8080 -tag=v2",
        "consul services register web.hcl",
        "consul services register -agentless database.hcl");
  }

  @Override
  protected int onInvalidFlags(FlagError error, Terminal terminal) {
    if (error.unknownName().matches(".*check.*|health.*|http|tcp|ttl|interval")) {
      terminal.hint(
          "Define health checks in a file, or start the program with \"consul services run\".");
    }
    return ExitCode.FAILED;
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.isEmpty() && !serviceFlags.hasName()) {
      return terminal.fail("Service registration requires at least one argument or flags.");
    }
    if (!arguments.isEmpty() && serviceFlags.hasName()) {
      terminal.error("Service registration requires arguments or flags, not both.");
      terminal.hint(
          "Arguments are files. Pass other values as options, such as -port=8080 -address=HOST.");
      return ExitCode.FAILED;
    }
    List<JsonObject> services = new ArrayList<>();
    if (arguments.isEmpty()) {
      services.add(serviceFlags.definition());
    }
    if (hasMisplacedOptions() && !Files.exists(Path.of(arguments.getFirst()))) {
      omitCorrectedOrder();
    }
    for (String file : arguments) {
      services.addAll(
          files.read(
              file,
              "Without a file, use options: consul services register -port=PORT -name=",
              warning -> terminal.error("Warning: " + warning)));
    }
    for (JsonObject service : services) {
      String shown = JsonObject.textOf(service.find("Name"));
      List<String> warnings = new ArrayList<>();
      Request request = RegistrationCalls.register(client);
      RegistrationMode placement;
      try {
        placement =
            serviceFlags
                .placement()
                .register(
                    takeover.isOn() ? Registrant.takingOver(request) : request,
                    service,
                    warnings::add);
      } catch (ClientError e) {
        throw new CommandError("Error registering service " + Quoting.go(shown) + ": " + e.text());
      }
      terminal.print("Registered service: " + shown);
      warnings.forEach(it -> terminal.error("Warning: " + Quoting.go(shown) + ": " + it));
      warnAboutUrls(shown, service, terminal);
      if (placement == RegistrationMode.AGENTLESS && RegistrationMode.idOf(service).equals(shown)) {
        terminal.hint(
            "The name is also the ID, which is unique in the datacenter. Give each further"
                + " instance an ID of its own.");
      }
      if (arguments.isEmpty()
          && service.find("Tags") instanceof List<?> tags
          && tags.size() == 1
          && String.valueOf(tags.getFirst()).matches("[\\w-]+(,[\\w-]+)+")) {
        terminal.hint("That is one tag with a comma. For several, repeat -tag.");
      }
      if (JsonObject.textOf(service.find("Address")).matches("[^:]+:[0-9]+|.*://.*")) {
        terminal.hint(
            "The address should be only a host. Register again, as in -address=10.0.0.5"
                + " -port=8080.");
      }
    }
    return ExitCode.OK;
  }

  /// Agents accept any URL, as Consul does. The warning omits it, because it may have a password.
  private static void warnAboutUrls(String name, JsonObject service, Terminal terminal) {
    for (Object check : service.list("Checks")) {
      if (check instanceof JsonObject fields
          && fields.find("HTTP") instanceof String url
          && !url.matches("(?is)|https?://.*")) {
        terminal.error(
            "Warning: an HTTP check of "
                + Quoting.go(name)
                + " can never pass, because its URL does not start with http:// or https://."
                + " Correct it, and register again.");
      }
    }
    if (service.find("Connect") instanceof JsonObject connect
        && connect.find("SidecarService") instanceof JsonObject sidecar) {
      warnAboutUrls(name, sidecar, terminal);
    }
  }
}

package org.consulkv.mesh.cli;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// `consul intention create`.
final class IntentionCreate extends ClientCommand {
  private final Flag allow =
      flags.toggle("allow", "Allows the connections, which is also the effect without -deny");
  private final Flag deny = flags.toggle("deny", "Denies the connections");
  private final Flag file = flags.toggle("file", "Treats the arguments as files");
  private final Flag meta = flags.list("meta", "KEY=VALUE", "Attaches metadata to the intention");
  private final Flag replace =
      flags.toggle("replace", "Overwrites an intention that exists for the same two services");

  IntentionCreate() {
    super(RequestScope.NAMESPACE, "Error creating intention");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul intention create [options] SOURCE DESTINATION",
        "Sets whether SOURCE may connect to DESTINATION",
        """
        SOURCE and DESTINATION are names of services, or * for all. With -file, the
        arguments are JSON files with one intention each, and you cannot use -allow,
        -deny or -meta.
        """,
        "consul intention create web db",
        "consul intention create -deny '*' db");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (allow.isOn() && deny.isOn()) {
      return terminal.fail("Only one of -allow or -deny may be specified.");
    }
    for (JsonObject intention :
        file.isOn() ? fromFiles(arguments) : List.of(fromArguments(arguments))) {
      if (!replace.isOn() || !replaceExisting(client, intention)) {
        ConnectCommands.send(client.post(Intentions.PATH), intention);
        terminal.print("Created: " + Intentions.describe(intention));
      }
    }
    return ExitCode.OK;
  }

  /// @return false if there is no intention for these two services
  private static boolean replaceExisting(Client client, JsonObject intention) {
    List<String> pair =
        List.of(
            Intentions.text(intention, "SourceName"),
            Intentions.text(intention, "DestinationName"));
    try (Response existing = Intentions.one(client, "GET", pair).send()) {
      if (existing.status() == 404) {
        return false;
      }
      existing.expect(200);
      String id = ConnectCommands.object(existing.json()).text("ID");
      ConnectCommands.send(
          Intentions.one(client, "PUT", id.isEmpty() ? pair : List.of(id)), intention);
      return true;
    }
  }

  private List<JsonObject> fromFiles(List<String> paths) {
    if (paths.isEmpty() || allow.isSet() || deny.isSet() || meta.isSet()) {
      throw new CommandError(
          "Error: -file needs at least one file, and excludes -allow, -deny and -meta");
    }
    return paths.stream().map(ConnectCommands::readObject).toList();
  }

  private JsonObject fromArguments(List<String> arguments) {
    if (arguments.size() != 2) {
      throw new CommandError("Error: Must specify two arguments: source and destination");
    }
    JsonObject pairs = new JsonObject();
    for (String pair : meta.all()) {
      int equals = pair.indexOf('=');
      if (equals < 1) {
        throw new CommandError("Error: -meta must be key=value: " + pair);
      }
      pairs.put(pair.substring(0, equals), pair.substring(equals + 1));
    }
    JsonObject intention =
        new JsonObject()
            .put("SourceType", "consul")
            .put("Action", deny.isOn() ? "deny" : "allow")
            .put("Meta", pairs);
    putService(intention, "Source", arguments.getFirst());
    putService(intention, "Destination", arguments.getLast());
    return intention;
  }

  /// @param service `name` or `namespace/name`
  private static void putService(JsonObject intention, String side, String service) {
    int slash = service.lastIndexOf('/');
    intention
        .put(side + "NS", service.substring(0, Math.max(slash, 0)))
        .put(side + "Name", service.substring(slash + 1));
  }
}

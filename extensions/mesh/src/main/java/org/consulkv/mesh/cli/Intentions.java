package org.consulkv.mesh.cli;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// Requests and texts that the subcommands of `consul intention` share.
final class Intentions {
  static final String PATH = "/v1/connect/intentions";

  private Intentions() {}

  /// A request about one intention.
  ///
  /// @param arguments its id, or its source and destination
  static Request one(Client client, String method, List<String> arguments) {
    return switch (arguments.size()) {
      case 1 -> client.request(method, PATH + "/" + PercentEncoding.segment(arguments.getFirst()));
      case 2 ->
          client
              .request(method, PATH + "/exact")
              .param("source", arguments.getFirst())
              .param("destination", arguments.getLast());
      default -> throw new CommandError("Error: command requires exactly 1 or 2 arguments");
    };
  }

  /// A field in any case, as files may have it.
  static String text(JsonObject intention, String name) {
    return JsonObject.textOf(intention.find(name));
  }

  /// Such as `web => db (allow)`.
  static String describe(JsonObject intention) {
    return text(intention, "SourceName")
        + " => "
        + text(intention, "DestinationName")
        + " ("
        + action(intention)
        + ")";
  }

  static String action(JsonObject intention) {
    int permissions = JsonObject.listOf(intention.find("Permissions")).size();
    return permissions == 0
        ? text(intention, "Action")
        : permissions + (permissions == 1 ? " permission" : " permissions");
  }
}

package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// Creates the field `binding` of an export: a binding as the API accepts it, and the node of the
/// key's own check. Lists of keys lack the definitions of checks, so it reads those from a second
/// list with the same order, which it requests only if a key has a check of its own.
///
/// Threading: confined to one thread.
final class ExportedBindings implements AutoCloseable {
  /// The field with the node of the key's own check.
  static final String OWN_NODE = "CheckNode";

  private final Client client;
  private final String prefix;
  private @Nullable Response definitions;

  ExportedBindings(Client client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  /// Must be called in the order of the keys.
  ///
  /// @param listed the field `Health` of the key
  /// @throws CommandError if the token may not see the whole binding
  JsonObject of(String key, JsonObject listed) {
    return fromHealth(key, checks(listed, "own").isEmpty() ? listed : withDefinition(key));
  }

  /// @param health with the definition of the key's own check
  static JsonObject fromHealth(String key, JsonObject health) {
    List<JsonObject> named = checks(health, "named");
    List<JsonObject> own = checks(health, "own");
    if (health.isTrue("Filtered")
        || own.stream().anyMatch(check -> check.get("Definition") == null)) {
      throw new CommandError(
          "Error! Permission denied for the checks of "
              + key
              + ": the token must be able to read those that it names, and needs node:write for"
              + " its own. Use -no-checks to export keys without their checks");
    }
    JsonObject binding = new JsonObject();
    binding.putIfGiven("Checks", named.stream().map(ExportedBindings::reference).toList());
    for (JsonObject check : own) {
      binding.put("Check", check.object("Definition"));
      if (check.text("ProbeFrom").isEmpty()) {
        binding.put(OWN_NODE, check.text("Node"));
      } else {
        binding.put("ProbeFrom", check.text("ProbeFrom"));
      }
    }
    return binding.putIfGiven("DeleteAfter", health.text("DeleteAfter"));
  }

  private JsonObject withDefinition(String key) {
    if (definitions == null) {
      definitions = KvHealth.list(client, prefix);
    }
    while (definitions.status() != KvPair.NOT_FOUND
        && definitions.nextElement() instanceof JsonObject health) {
      if (health.text("Key").equals(key)) {
        return health;
      }
    }
    throw new CommandError("Error! " + key + " was deleted during the export; try again");
  }

  private static List<JsonObject> checks(JsonObject health, String role) {
    return health.objects("Checks").stream()
        .filter(check -> check.text("Role").equals(role))
        .toList();
  }

  private static JsonObject reference(JsonObject check) {
    return new JsonObject().put("Node", check.text("Node")).put("CheckID", check.text("CheckID"));
  }

  @Override
  public void close() {
    if (definitions != null) {
      definitions.close();
    }
  }
}

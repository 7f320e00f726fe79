package org.consulkv.cli.kv;

import java.util.List;
import java.util.stream.Stream;
import org.consulkv.cli.client.Client;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// Converts the field `binding` of an export to the binding to write. An address can mean something
/// else on another machine. So a key's own check of another node needs the user's decision, and one
/// of this agent stays here, whatever the agent's default is.
///
/// Threading: confined to one thread.
final class ImportedBindings {
  private static final String ADOPT = "adopt";
  private static final String DROP = "drop";

  private final Client client;
  private final String foreignChecks;
  private @Nullable String agentNode;

  /// @param foreignChecks `adopt`, `drop`, or empty to refuse checks of other nodes
  ImportedBindings(Client client, String foreignChecks) {
    if (!List.of("", ADOPT, DROP).contains(foreignChecks)) {
      throw new CommandError("Error! -foreign-checks must be adopt or drop");
    }
    this.client = client;
    this.foreignChecks = foreignChecks;
  }

  /// @return null if the entry has no binding
  /// @throws CommandError if its check belongs to another node, and the user has not decided
  @Nullable JsonObject of(JsonObject entry) {
    if (!(entry.find("binding") instanceof JsonObject exported)) {
      return null;
    }
    // No agent runs a TTL check.
    boolean isTtl = exported.get("Check") instanceof JsonObject own && !own.text("TTL").isEmpty();
    String node = isTtl ? "" : exported.text(ExportedBindings.OWN_NODE);
    boolean foreign = !node.isEmpty() && !foreignChecks.equals(ADOPT) && !node.equals(agentNode());
    if (foreign && !foreignChecks.equals(DROP)) {
      throw new CommandError(
          "Error! The check of "
              + JsonObject.textOf(entry.find("key"))
              + " belongs to the node "
              + node
              + ", but this agent is "
              + agentNode()
              + ". Use"
              + " -foreign-checks=adopt to bind such checks anew, or -foreign-checks=drop");
    }
    JsonObject binding = new JsonObject();
    if (foreign && exported.list("Checks").isEmpty()) {
      return binding;
    }
    for (String field : exported.names()) {
      if (!field.equals(ExportedBindings.OWN_NODE) && !(foreign && field.equals("Check"))) {
        binding.put(field, exported.get(field));
      }
    }
    boolean stays = !node.isEmpty() && !foreign && !foreignChecks.equals(ADOPT);
    boolean probes =
        exported.find("Check") instanceof JsonObject own
            && Stream.of("HTTP", "TCP", "GRPC")
                .anyMatch(type -> !JsonObject.textOf(own.find(type)).isEmpty());
    return stays && probes ? binding.put("ProbeFrom", "agent") : binding;
  }

  private String agentNode() {
    if (agentNode == null) {
      try {
        agentNode =
            client.get("/v1/agent/self").sendOk().object().object("Config").text("NodeName");
      } catch (ClientError e) {
        throw new CommandError(
            "Error! Failed to read the agent's node name, which -foreign-checks=adopt does not"
                + " need: "
                + e.text());
      }
    }
    return agentNode;
  }
}

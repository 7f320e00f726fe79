package org.consulkv.interop.rpc.wire;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.translation.DroppedFields;
import org.consulkv.server.format.translation.DroppedFields.Verdict;
import org.consulkv.server.security.acl.PolicyTemplate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Applies [DroppedFields] to the fields of an answer that the shape of its reply lacks.
///
/// Threading: thread-safe.
final class ReplyLosses {
  static final Shape PERMISSION = Shapes.of("Permission");

  private static final Logger LOG = LoggerFactory.getLogger("agent.server.rpc");

  /// Holds only names from the table.
  private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

  private ReplyLosses() {}

  /// Skips the current value. A field that the table lacks is one that the method does not return.
  ///
  /// @throws RpcException if the reply must not be sent without it
  static void drop(String name, JsonParser json) {
    if (DroppedFields.toConsul(name).orElse(Verdict.HARMLESS) == Verdict.HARMLESS) {
      json.skipChildren();
    } else if (skipToValue(json)) {
      if (LOGGED.add(name)) {
        LOG.atWarn()
            .addKeyValue("field", name)
            .log("refusing replies to Consul agents, which would ignore a protective setting");
      }
      String inner = json.currentName();
      throw new RpcException(
          Reason.REFUSED,
          "cannot send the setting "
              + name
              + (inner == null || inner.equals(name) ? "" : " (" + inner + ")")
              + " to a Consul agent, and omitting it could widen access; remove it, ask a server,"
              + " or use a newer agent that calls from the address that it advertises");
    }
  }

  /// Reads a permission of an intention. If the agent would miss a condition, the result denies all
  /// requests that the permission could match. Omitting it instead would lose a denial.
  static JsonNode permission(JsonParser json) {
    JsonNode permission = tree(json);
    if (permission.at("/HTTP/Header") instanceof ArrayNode headers) {
      for (int i = headers.size() - 1; i >= 0; i--) {
        if (headers.get(i) instanceof ObjectNode header && losesCondition(header)) {
          ((ObjectNode) permission).put("Action", "deny");
          if (header.path("Invert").asBoolean(false)) {
            headers.remove(i);
          } else {
            header.retain("Name").put("Present", true);
          }
        }
      }
    }
    return permission;
  }

  /// Whether the agent could not process an element of a list. It panics on a template that it
  /// lacks, and on missing variables. Only an imported snapshot can contain the latter.
  static boolean omits(Shape.Struct struct, JsonNode element) {
    return struct.values().entrySet().stream()
            .anyMatch(
                field -> !field.getValue().contains(element.path(field.getKey()).asString("")))
        || PolicyTemplate.find(element.path("TemplateName").asString(""))
            .filter(
                template -> !template.accepts(element.at("/TemplateVariables/Name").asString("")))
            .isPresent();
  }

  /// Reads the current value, which must be short.
  static JsonNode tree(JsonParser json) {
    return new JsonBody(Bytes.owning(Json.bytes(false, out -> out.copyCurrentStructure(json))))
        .tree();
  }

  private static boolean losesCondition(ObjectNode header) {
    for (Map.Entry<String, JsonNode> field : header.properties()) {
      if (DroppedFields.toConsul(field.getKey()).equals(Optional.of(Verdict.DENY))
          && hasValue(field.getValue())) {
        if (LOGGED.add(field.getKey())) {
          LOG.atWarn()
              .addKeyValue("field", field.getKey())
              .log(
                  "sending a denial to Consul agents, which would ignore an intention's condition");
        }
        return true;
      }
    }
    return false;
  }

  private static boolean hasValue(JsonNode field) {
    try (JsonParser json = field.traverse(ObjectReadContext.empty())) {
      JsonToken _ = json.nextToken();
      return skipToValue(json);
    }
  }

  /// Advances to the first scalar in the current value that is not zero, or else to its end.
  private static boolean skipToValue(JsonParser json) {
    int depth = 0;
    do {
      JsonToken token = json.currentToken();
      boolean found =
          switch (token) {
            case VALUE_TRUE, VALUE_EMBEDDED_OBJECT -> true;
            case VALUE_STRING -> json.getStringLength() > 0;
            default -> token.isNumeric() && json.getDoubleValue() != 0;
          };
      if (found) {
        return true;
      }
      depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
    } while (depth > 0 && json.nextToken() != null);
    return false;
  }
}

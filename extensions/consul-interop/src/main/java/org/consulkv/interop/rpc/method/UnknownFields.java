package org.consulkv.interop.rpc.method;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.text.Excerpts;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.format.translation.DroppedFields;
import org.consulkv.server.format.translation.DroppedFields.Verdict;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// Applies [DroppedFields] to the fields that a request has and its method does not. A field that
/// the table lacks too is logged once.
///
/// Threading: thread-safe; its own lock guards the logged names.
final class UnknownFields {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server.rpc");

  /// Callers choose the names, so further ones are refused instead of remembered.
  private static final int MAX_LOGGED = 32;

  private static final int MAX_NAME_CHARS = 64;

  private final String method;
  private final Shape request;
  private final Set<String> logged = new HashSet<>();

  UnknownFields(String method, Shape request) {
    this.method = method;
    this.request = request;
  }

  /// Returns its argument, without the fields that name the default partition or namespace.
  ///
  /// @param decoded has no unknown fields that are empty
  /// @throws ApiException if a field must not be ignored
  JsonNode check(JsonNode decoded) {
    visit(request, decoded, "");
    return decoded;
  }

  private void visit(Shape shape, JsonNode value, String path) {
    switch (shape) {
      case Shape.Scalar _ -> {}
      case Shape.Nilable(Shape inner) -> visit(inner, value, path);
      case Shape.ListOf(Shape element) -> value.forEach(each -> visit(element, each, path));
      case Shape.MapOf(Shape element) -> value.forEach(each -> visit(element, each, path));
      case Shape.Struct struct -> {
        for (var fields = value.properties().iterator(); fields.hasNext(); ) {
          Map.Entry<String, JsonNode> field = fields.next();
          Shape known = struct.fields().get(field.getKey());
          if (known == null) {
            if (namesTheDefault(field)) {
              fields.remove();
            } else {
              decide(path, field.getKey());
            }
          } else if (field.getValue().isContainer()) {
            visit(known, field.getValue(), path + field.getKey() + ".");
          }
        }
      }
    }
  }

  private static boolean namesTheDefault(Map.Entry<String, JsonNode> field) {
    return field.getValue().asString("").equals("default")
        && DroppedFields.fromConsul(field.getKey()).equals(Optional.of(Verdict.ONLY_DEFAULT));
  }

  private void decide(String path, String name) {
    Optional<Verdict> verdict = DroppedFields.fromConsul(name);
    if (verdict.isEmpty()) {
      reportOnce(path + Excerpts.ends(name, MAX_NAME_CHARS));
    } else if (verdict.get() != Verdict.HARMLESS) {
      throw ApiException.refused(path + name + ": consul-kv excludes this feature");
    }
  }

  private void reportOnce(String field) {
    if (remember(field)) {
      LOG.atWarn()
          .addKeyValue("method", method)
          .addKeyValue("field", field)
          .log("call of a Consul agent has an unknown field, which may have no effect");
    }
  }

  private synchronized boolean remember(String field) {
    if (logged.size() >= MAX_LOGGED && !logged.contains(field)) {
      throw ApiException.refused("unknown field " + field);
    }
    return logged.add(field);
  }
}

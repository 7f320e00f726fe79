package org.consulkv.interop.rpc.method;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.Redaction;
import tools.jackson.databind.JsonNode;

/// Names the objects of a call for the audit log, as the path of an HTTP request does. An operation
/// that names its own resources replaces them.
final class AuditSubjects {
  /// Each kind, and then the fields that name one. None of them may hold a secret.
  private static final List<List<String>> NAMES =
      List.of(
          List.of("node", "/Node"),
          List.of("service", "/ServiceName"),
          List.of("session", "/SessionID", "/Session", "/Session/ID"),
          List.of("query", "/QueryID", "/QueryIDOrName", "/Query/ID"),
          List.of("policy", "/PolicyID", "/PolicyName", "/Policy/ID"),
          List.of("role", "/RoleID", "/RoleName", "/Role/ID"),
          List.of("binding-rule", "/BindingRuleID", "/BindingRule/ID"),
          List.of("auth-method", "/AuthMethodName"),
          List.of("intention", "/IntentionID", "/Intention/ID"),
          List.of("source", "/Intention/SourceName"),
          List.of("destination", "/Intention/DestinationName"),
          List.of("kind", "/Kind"),
          List.of("name", "/Name", "/Entry/Name"),
          List.of("id", "/ID"),
          List.of("address", "/Address"));

  private AuditSubjects() {}

  static List<String> of(JsonNode request) {
    List<String> subjects = new ArrayList<>();
    for (String field : List.of("/Key", "/Prefix", "/DirEnt/Key")) {
      if (request.at(field).isBinary()) { // the `Key` of a keyring is a text, and a secret
        subjects.add("key:" + Call.bytes(request.at(field)).toUtf8());
      }
    }
    for (List<String> kind : NAMES) {
      kind.stream()
          .skip(1)
          .map(request::at)
          .filter(JsonNode::isString)
          .forEach(name -> subjects.add(kind.getFirst() + ":" + name.asString("")));
    }
    // Users send secrets in place of accessors by mistake.
    String accessor =
        request.path("TokenID").asString(request.at("/ACLToken/AccessorID").asString(""));
    if (accessor.matches("\\p{XDigit}{8}-.{27,}")
        && !request.path("TokenIDType").asString("").equals("secret")) {
      subjects.add("token:" + accessor.substring(0, 9) + Redaction.HIDDEN);
    }
    return subjects;
  }
}

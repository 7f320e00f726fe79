package org.consulkv.cli.acl;

import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.consulkv.base.text.Quoting;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;

/// Formats tokens, policies, roles, auth methods and binding rules as text.
///
/// Threading: confined to one thread.
final class AclText {
  private static final int TOKEN_WIDTH = 18;
  private static final int WIDTH = 14;
  private static final String STEP = "   ";

  private final StringBuilder text = new StringBuilder();
  private final String indent;
  private final int width;
  private final boolean meta;

  private AclText(AclKind kind, boolean meta, boolean nested) {
    width = kind == AclKind.TOKEN ? TOKEN_WIDTH : WIDTH;
    indent = nested ? STEP : "";
    this.meta = meta;
  }

  /// @param meta whether to include the hash and the indexes
  static String one(AclKind kind, JsonObject entry, boolean meta) {
    AclText text = new AclText(kind, meta, false);
    switch (kind) {
      case TOKEN -> text.token(entry, false);
      case POLICY -> {
        text.fields(entry, "ID", "Name", "Description").policy(entry);
        text.line("Rules", "").text.append(entry.text("Rules"));
      }
      case ROLE -> text.fields(entry, "ID", "Name", "Description").role(entry);
      case AUTH_METHOD -> {
        text.fields(entry, "Name", "Type").authMethod(entry);
        text.line("Config", "").text.append(JsonWriter.indented(entry.get("Config"), "  "));
      }
      case BINDING_RULE -> text.fields(entry, "ID").bindingRule(entry);
    }
    return text.toString();
  }

  /// Formats a list; the result is empty if the list is.
  static String list(AclKind kind, List<JsonObject> entries, boolean meta) {
    StringBuilder all = new StringBuilder();
    for (JsonObject entry : entries) {
      all.append(all.isEmpty() ? "" : kind == AclKind.TOKEN ? "\n\n" : "\n");
      AclText text = new AclText(kind, meta, kind != AclKind.TOKEN);
      switch (kind) {
        case TOKEN -> text.token(entry, true);
        case POLICY -> text.head(entry, "Name").fields(entry, "ID", "Description").policy(entry);
        case ROLE -> text.head(entry, "Name").fields(entry, "ID", "Description").role(entry);
        case AUTH_METHOD -> text.head(entry, "Name").fields(entry, "Type").authMethod(entry);
        case BINDING_RULE -> text.head(entry, "ID").bindingRule(entry);
      }
      all.append(text);
    }
    return all.toString();
  }

  private AclText head(JsonObject entry, String field) {
    text.append(Quoting.escapeLine(entry.text(field))).append(":\n");
    return this;
  }

  private void token(JsonObject token, boolean listed) {
    fields(token, "AccessorID", "SecretID", "Description", "Local");
    optional("Auth Method", token.text("AuthMethod"));
    line("Create Time", time(token.text("CreateTime")));
    optional("Expiration Time", time(token.text("ExpirationTime")));
    if (listed) {
      line("Legacy", String.valueOf(!token.text("Rules").isEmpty()));
    }
    meta(token);
    links(token, "Policies");
    links(token, "Roles");
    identities(token);
    if (!token.text("Rules").isEmpty()) {
      line("Rules", "").text.append(token.text("Rules"));
    }
    if (token.has("ResolvedByAgent")) {
      expansion(token);
    }
  }

  /// Appends the fields that `?expanded` adds to a token.
  private void expansion(JsonObject token) {
    for (JsonObject role : token.objects("ExpandedRoles")) {
      text.append("\nRole:\n").append(one(AclKind.ROLE, role, meta).indent(STEP.length()));
    }
    for (JsonObject policy : token.objects("ExpandedPolicies")) {
      text.append("\nPolicy:\n").append(one(AclKind.POLICY, policy, meta).indent(STEP.length()));
    }
    text.append('\n');
    line("Resolved By", token.text("ResolvedByAgent"));
    line("Default Policy", token.text("AgentACLDefaultPolicy"));
    line("Down Policy", token.text("AgentACLDownPolicy"));
  }

  /// Formats a time in UTC like Go.
  private static String time(String json) {
    return json.replace('T', ' ').replace("Z", " +0000 UTC");
  }

  private void policy(JsonObject policy) {
    line("Datacenters", datacenterNames(policy));
    meta(policy);
  }

  private void role(JsonObject role) {
    meta(role);
    links(role, "Policies");
    identities(role);
  }

  private void authMethod(JsonObject method) {
    optional("DisplayName", method.text("DisplayName"));
    fields(method, "Description");
    optional("MaxTokenTTL", method.text("MaxTokenTTL"));
    optional("TokenLocality", method.text("TokenLocality"));
    meta(method);
  }

  private void bindingRule(JsonObject rule) {
    fields(rule, "AuthMethod", "Description", "BindType", "BindName", "Selector");
    String variable = rule.object("BindVars").text("Name");
    optional("BindVars", variable.isEmpty() ? "" : "name=" + variable);
    meta(rule);
  }

  private void meta(JsonObject entry) {
    if (meta) {
      optional("Hash", HexFormat.of().formatHex(Base64.getDecoder().decode(entry.text("Hash"))));
      line("Create Index", entry.text("CreateIndex"));
      line("Modify Index", entry.text("ModifyIndex"));
    }
  }

  private void links(JsonObject entry, String field) {
    section(field, entry.objects(field), link -> link.text("ID") + " - " + link.text("Name"));
  }

  private void identities(JsonObject entry) {
    section(
        "Service Identities",
        entry.objects("ServiceIdentities"),
        service -> service.text("ServiceName") + datacenters(service));
    section(
        "Node Identities",
        entry.objects("NodeIdentities"),
        node -> node.text("NodeName") + " (Datacenter: " + node.text("Datacenter") + ")");
    section(
        "Templated Policies",
        entry.objects("TemplatedPolicies"),
        template ->
            (template.text("TemplateName")
                        + " "
                        + template.object("TemplateVariables").text("Name"))
                    .strip()
                + datacenters(template));
  }

  private static String datacenters(JsonObject identity) {
    return " (Datacenters: "
        + (identity.list("Datacenters").isEmpty() ? "all" : datacenterNames(identity))
        + ")";
  }

  private static String datacenterNames(JsonObject entry) {
    return String.join(", ", entry.list("Datacenters").stream().map(JsonObject::textOf).toList());
  }

  private void section(
      String title, List<JsonObject> elements, Function<JsonObject, String> formatter) {
    if (!elements.isEmpty()) {
      line(title, "");
      for (JsonObject element : elements) {
        text.append(indent)
            .append(STEP)
            .append(Quoting.escapeLine(formatter.apply(element)))
            .append('\n');
      }
    }
  }

  private AclText fields(JsonObject entry, String... names) {
    for (String name : names) {
      line(name, entry.text(name));
    }
    return this;
  }

  private void optional(String label, String value) {
    if (!value.isEmpty()) {
      line(label, value);
    }
  }

  private AclText line(String label, String value) {
    text.append(indent).append(label).append(':');
    if (!value.isEmpty()) {
      text.repeat(' ', Math.max(1, width - label.length() - 1)).append(Quoting.escapeLine(value));
    }
    text.append('\n');
    return this;
  }

  @Override
  public String toString() {
    return text.toString().replaceFirst("\r?\n\\z", "");
  }
}

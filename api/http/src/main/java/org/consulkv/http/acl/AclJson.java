package org.consulkv.http.acl;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import org.consulkv.base.text.GoDuration;
import org.consulkv.server.acl.ConsulHash;
import org.consulkv.server.json.ConfigJson;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;

/// The JSON of tokens, policies, roles, auth methods and binding rules.
final class AclJson {
  /// Replaces the secret for callers that may not use the token.
  private static final String HIDDEN = "<hidden>";

  private AclJson() {}

  static void token(JsonGenerator json, TokenView view) throws IOException {
    json.writeStartObject();
    tokenFields(json, view);
    json.writeEndObject();
  }

  /// The first management token, also with the name that its secret had before Consul 1.4.
  static void bootstrapToken(JsonGenerator json, TokenView view) throws IOException {
    json.writeStartObject();
    json.writeStringField("ID", view.token().secret());
    tokenFields(json, view);
    json.writeEndObject();
  }

  static void tokenFields(JsonGenerator json, TokenView view) throws IOException {
    Token token = view.token();
    json.writeStringField("AccessorID", token.accessor().text());
    json.writeStringField("SecretID", view.showsSecret() ? token.secret() : HIDDEN);
    json.writeStringField("Description", token.description());
    links(json, view.policies());
    roleLinks(json, view.roles());
    grants(json, token.grants());
    json.writeBooleanField("Local", token.local());
    text(json, "AuthMethod", token.authMethod());
    text(json, "Rules", token.legacyRules());
    if (token.expirationTime() != null) {
      json.writeStringField("ExpirationTime", token.expirationTime().toString());
    }
    json.writeStringField("CreateTime", token.createTime().toString());
    hash(json, token);
    indexes(json, token);
  }

  private static void links(JsonGenerator json, List<Policy> policies) throws IOException {
    if (!policies.isEmpty()) {
      json.writeArrayFieldStart("Policies");
      for (Policy policy : policies) {
        link(json, policy.id().text(), policy.name());
      }
      json.writeEndArray();
    }
  }

  private static void roleLinks(JsonGenerator json, List<Role> roles) throws IOException {
    if (!roles.isEmpty()) {
      json.writeArrayFieldStart("Roles");
      for (Role role : roles) {
        link(json, role.id().text(), role.name());
      }
      json.writeEndArray();
    }
  }

  private static void link(JsonGenerator json, String id, String name) throws IOException {
    json.writeStartObject();
    json.writeStringField("ID", id);
    json.writeStringField("Name", name);
    json.writeEndObject();
  }

  private static void grants(JsonGenerator json, Grants grants) throws IOException {
    if (!grants.services().isEmpty()) {
      json.writeArrayFieldStart("ServiceIdentities");
      for (Grants.ServiceIdentity service : grants.services()) {
        json.writeStartObject();
        json.writeStringField("ServiceName", service.name());
        datacenters(json, service.datacenters());
        json.writeEndObject();
      }
      json.writeEndArray();
    }
    if (!grants.nodes().isEmpty()) {
      json.writeArrayFieldStart("NodeIdentities");
      for (Grants.NodeIdentity node : grants.nodes()) {
        json.writeStartObject();
        json.writeStringField("NodeName", node.name());
        json.writeStringField("Datacenter", node.datacenter());
        json.writeEndObject();
      }
      json.writeEndArray();
    }
    if (!grants.templates().isEmpty()) {
      json.writeArrayFieldStart("TemplatedPolicies");
      for (Grants.TemplatedPolicy template : grants.templates()) {
        json.writeStartObject();
        json.writeStringField("TemplateName", template.template());
        if (!template.name().isEmpty()) {
          json.writeObjectFieldStart("TemplateVariables");
          json.writeStringField("Name", template.name());
          json.writeEndObject();
        }
        datacenters(json, template.datacenters());
        json.writeEndObject();
      }
      json.writeEndArray();
    }
  }

  static void policy(JsonGenerator json, Policy policy) throws IOException {
    json.writeStartObject();
    json.writeStringField("ID", policy.id().text());
    json.writeStringField("Name", policy.name());
    json.writeStringField("Description", policy.description());
    json.writeStringField("Rules", policy.rules());
    datacenters(json, policy.datacenters());
    hash(json, policy);
    indexes(json, policy);
    json.writeEndObject();
  }

  /// A policy in a list: without its rules.
  static void listedPolicy(JsonGenerator json, Policy policy) throws IOException {
    json.writeStartObject();
    json.writeStringField("ID", policy.id().text());
    json.writeStringField("Name", policy.name());
    json.writeStringField("Description", policy.description());
    if (policy.datacenters().isEmpty()) {
      json.writeNullField("Datacenters");
    } else {
      datacenters(json, policy.datacenters());
    }
    hash(json, policy);
    indexes(json, policy);
    json.writeEndObject();
  }

  static void role(JsonGenerator json, RoleView view) throws IOException {
    Role role = view.role();
    json.writeStartObject();
    json.writeStringField("ID", role.id().text());
    json.writeStringField("Name", role.name());
    json.writeStringField("Description", role.description());
    links(json, view.policies());
    grants(json, role.grants());
    hash(json, role);
    indexes(json, role);
    json.writeEndObject();
  }

  static void authMethod(JsonGenerator json, AuthMethod method) throws IOException {
    json.writeStartObject();
    authMethodFields(json, method);
    json.writeFieldName("Config");
    ConfigJson.write(json, method.config());
    indexes(json, method);
    json.writeEndObject();
  }

  /// An auth method in a list: without its configuration, which may hold credentials.
  static void listedAuthMethod(JsonGenerator json, AuthMethod method) throws IOException {
    json.writeStartObject();
    authMethodFields(json, method);
    indexes(json, method);
    json.writeEndObject();
  }

  private static void authMethodFields(JsonGenerator json, AuthMethod method) throws IOException {
    json.writeStringField("Name", method.name());
    json.writeStringField("Type", method.type());
    text(json, "DisplayName", method.displayName());
    json.writeStringField("Description", method.description());
    if (!method.maxTokenTtl().isZero()) {
      json.writeStringField("MaxTokenTTL", GoDuration.format(method.maxTokenTtl()));
    }
    text(json, "TokenLocality", method.tokenLocality());
  }

  static void bindingRule(JsonGenerator json, BindingRule rule) throws IOException {
    json.writeStartObject();
    json.writeStringField("ID", rule.id().text());
    json.writeStringField("Description", rule.description());
    json.writeStringField("AuthMethod", rule.authMethod());
    json.writeStringField("Selector", rule.selector());
    json.writeStringField("BindType", rule.bindType());
    json.writeStringField("BindName", rule.bindName());
    if (!rule.bindVariable().isEmpty()) {
      json.writeObjectFieldStart("BindVars");
      json.writeStringField("Name", rule.bindVariable());
      json.writeEndObject();
    }
    indexes(json, rule);
    json.writeEndObject();
  }

  private static void datacenters(JsonGenerator json, List<String> datacenters) throws IOException {
    if (!datacenters.isEmpty()) {
      json.writeArrayFieldStart("Datacenters");
      for (String datacenter : datacenters) {
        json.writeString(datacenter);
      }
      json.writeEndArray();
    }
  }

  private static void text(JsonGenerator json, String name, String text) throws IOException {
    if (!text.isEmpty()) {
      json.writeStringField(name, text);
    }
  }

  private static void hash(JsonGenerator json, AclEntry entry) throws IOException {
    json.writeStringField(
        "Hash", Base64.getEncoder().encodeToString(ConsulHash.of(entry).toArray()));
  }

  private static void indexes(JsonGenerator json, AclEntry entry) throws IOException {
    json.writeNumberField("CreateIndex", entry.createIndex());
    json.writeNumberField("ModifyIndex", entry.modifyIndex());
  }
}

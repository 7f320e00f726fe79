package org.consulkv.interop.snapshot;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.consulkv.net.Ascii;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.acl.ConsulHash;
import org.consulkv.server.security.acl.RuleParser;
import org.consulkv.state.StateView;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// Converts tokens, policies, roles, auth methods and binding rules.
final class AclRecords {
  /// Blocks of Consul Enterprise that contain further rules.
  private static final Set<String> SCOPES =
      Set.of("namespace", "namespace_prefix", "partition", "partition_prefix");

  /// Consul 1.10 has no variables.
  private static final JsonMapping<BindingRule> EXPORTED_RULE =
      AclJson.BINDING_RULE.without("BindVars");

  private AclRecords() {}

  static Token token(RecordFields in) {
    in.ignore("Hash", "ExpirationTTL");
    Grants grants = grants(in);
    List<AclId> roles = in.objects("Roles", AclRecords::link);
    // Before Consul 1.4, the type made a management token.
    boolean management =
        in.text("Type").equals("management") && grants.equals(Grants.NONE) && roles.isEmpty();
    return new Token(
        new AclId(in.uuid("AccessorID")),
        in.requiredText("SecretID"),
        in.text("Description"),
        roles,
        management ? Grants.of(Policy.GLOBAL_MANAGEMENT) : grants,
        in.flag("Local"),
        in.text("AuthMethod"),
        in.text("Rules"),
        in.time("CreateTime").orElse(Instant.EPOCH),
        in.time("ExpirationTime").orElse(null),
        in.createIndex(),
        in.modifyIndex());
  }

  static RecordBuilder write(Token token, StateView state) {
    return withGrants(token, token.grants(), state)
        .with("AccessorID", token.accessor().text())
        .with("SecretID", token.secret())
        .with("Description", token.description())
        .withList(
            "Roles",
            AclQueries.linkedRoles(state, WatchSet.NONE, token.roles()),
            role -> RecordBuilder.of("ID", role.id().text()).with("Name", role.name()))
        .with("Local", token.local())
        .with("AuthMethod", token.authMethod())
        .with("Type", ConsulHash.legacyType(token))
        .with("Rules", token.legacyRules())
        .with("CreateTime", token.createTime())
        .with("ExpirationTime", token.expirationTime())
        .with("ExpirationTTL", 0);
  }

  private static AclId link(RecordFields in) {
    in.ignore("Name");
    return new AclId(in.uuid("ID"));
  }

  private static Grants grants(RecordFields in) {
    return new Grants(
        in.objects("Policies", AclRecords::link),
        in.objects(
            "ServiceIdentities",
            one -> new Grants.ServiceIdentity(one.text("ServiceName"), one.texts("Datacenters"))),
        in.objects(
            "NodeIdentities",
            one -> new Grants.NodeIdentity(one.text("NodeName"), one.text("Datacenter"))),
        in.objects("TemplatedPolicies", AclRecords::template));
  }

  private static Grants.TemplatedPolicy template(RecordFields in) {
    in.ignore("TemplateID");
    return new Grants.TemplatedPolicy(
        in.text("TemplateName"),
        in.object("TemplateVariables").text("Name"),
        in.texts("Datacenters"));
  }

  private static RecordBuilder withGrants(AclEntry entry, Grants grants, StateView state) {
    return indexed(entry)
        .with("Hash", ConsulHash.of(entry))
        .withList(
            "Policies",
            AclQueries.linkedPolicies(state, WatchSet.NONE, grants.policies()),
            policy -> RecordBuilder.of("ID", policy.id().text()).with("Name", policy.name()))
        .withList(
            "ServiceIdentities",
            grants.services(),
            one ->
                RecordBuilder.of("ServiceName", one.name())
                    .withTexts("Datacenters", one.datacenters()))
        .withList(
            "NodeIdentities",
            grants.nodes(),
            one -> RecordBuilder.of("NodeName", one.name()).with("Datacenter", one.datacenter()));
  }

  private static RecordBuilder indexed(AclEntry entry) {
    return RecordBuilder.indexed(entry.createIndex(), entry.modifyIndex());
  }

  static Policy policy(RecordFields in) {
    in.ignore("Hash");
    var _ = in.uuid("ID");
    return MappedRecords.read(AclJson.POLICY, in, "Name");
  }

  static void reportIneffectiveRules(Policy policy, ConversionReport report, ImportedNames names) {
    String what = "rules of policy " + policy.name();
    try {
      RuleParser.parse(policy.rules()).forEach(names::add);
      for (String name : RuleParser.ignoredNames(policy.rules())) {
        if (SCOPES.contains(Ascii.lower(name)) && !Policy.isBuiltIn(policy.id())) {
          report.omitProtection(what, name + " has no effect");
        } else {
          report.omit(what, name + " has no effect");
        }
      }
    } catch (ApiException e) {
      // No protection is lost: all requests with its tokens are refused.
      report.omit(what, "correct them before its tokens are used: " + e.getMessage());
    }
  }

  static RecordBuilder write(Policy policy) {
    return MappedRecords.write(AclJson.POLICY, policy).with("Syntax", 0);
  }

  static Role role(RecordFields in) {
    in.ignore("Hash");
    return new Role(
        new AclId(in.uuid("ID")),
        in.requiredText("Name"),
        in.text("Description"),
        grants(in),
        in.createIndex(),
        in.modifyIndex());
  }

  static RecordBuilder write(Role role, StateView state) {
    return withGrants(role, role.grants(), state)
        .with("ID", role.id().text())
        .with("Name", role.name())
        .with("Description", role.description());
  }

  static AuthMethod authMethod(RecordFields in) {
    return new AuthMethod(
        in.requiredText("Name"),
        in.text("Type"),
        in.text("DisplayName"),
        in.text("Description"),
        in.duration("MaxTokenTTL"),
        in.text("TokenLocality"),
        in.document("Config"),
        in.createIndex(),
        in.modifyIndex());
  }

  static RecordBuilder write(AuthMethod method) {
    return indexed(method)
        .with("Name", method.name())
        .with("Type", method.type())
        .with("DisplayName", method.displayName())
        .with("Description", method.description())
        .with("MaxTokenTTL", method.maxTokenTtl())
        .with("TokenLocality", method.tokenLocality())
        .with("Config", method.config());
  }

  static BindingRule bindingRule(RecordFields in) {
    var _ = in.uuid("ID");
    return MappedRecords.read(AclJson.BINDING_RULE, in, "AuthMethod");
  }

  static RecordBuilder write(BindingRule rule) {
    return MappedRecords.write(EXPORTED_RULE, rule);
  }
}

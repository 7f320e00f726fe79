package org.consulkv.cli.acl;

import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// `consul acl binding-rule create` and `update`.
public final class BindingRuleWrite extends AclWriteCommand {
  private final Flag description = flags.string("description", "What the rule is for.");
  private final Flag bindType =
      flags.declare(
          "bind-type",
          FlagKind.STRING,
          "service",
          "What a login is linked to: service, node, role or policy.");
  private final Flag bindName =
      flags.string(
          "bind-name",
          "The name of the service, node, role or policy. ${…} inserts a claim of the identity.");
  private final Flag variables =
      flags.list("bind-vars", "The variable of a templated policy as name=VALUE.").hide();
  private final Flag selector =
      flags.string(
          "selector", "Expression that the identity must match. By default, all identities match.");
  private final @Nullable Flag method;
  private final @Nullable UpdateFlags update;

  public BindingRuleWrite(boolean creates) {
    super(AclKind.BINDING_RULE, creates);
    method = creates ? flags.string("method", "The name of the auth method.") : null;
    update = creates ? null : new UpdateFlags(flags, kind);
  }

  @Override
  String details() {
    return "\n  With -bind-type=templated-policy, set its variable with -bind-vars=name=VALUE.\n";
  }

  @Override
  String missingFlag() {
    if (update != null) {
      return update.hasId()
          ? ""
          : "Cannot update a binding rule without specifying the -id parameter";
    }
    if (method == null || method.text().isEmpty()) {
      return "Missing required '-method' flag";
    }
    if (bindType.text().isEmpty()) {
      return "Missing required '-bind-type' flag";
    }
    return bindName.text().isEmpty() ? "Missing required '-bind-name' flag" : "";
  }

  @Override
  boolean showsHelpOnError() {
    return creates;
  }

  @Override
  JsonObject entry(Client client, Terminal terminal) {
    JsonObject rule = new JsonObject();
    if (method != null) {
      rule.put("AuthMethod", method.text());
    }
    if (update != null) {
      JsonObject stored = update.stored(client);
      rule =
          update.merges()
              ? stored
              : rule.put("ID", stored.text("ID")).put("AuthMethod", stored.text("AuthMethod"));
    }
    if (!rule.has("BindType")) {
      rule.put("BindType", bindType.text());
    }
    set(rule, "Description", description);
    set(rule, "BindType", bindType);
    set(rule, "BindName", bindName);
    set(rule, "Selector", selector);
    if (variables.isSet() || (rule.has("BindVars") && (bindType.isSet() || bindName.isSet()))) {
      rule.put("BindVars", GrantFlags.variables(variables, '='));
    }
    return rule;
  }

  private static void set(JsonObject rule, String field, Flag flag) {
    if (flag.isSet()) {
      rule.put(field, flag.text());
    }
  }

  @Override
  String id(JsonObject rule) {
    return rule.text("ID");
  }
}

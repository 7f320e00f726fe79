package org.consulkv.login.cli;

import org.consulkv.cli.acl.AclKind;
import org.consulkv.cli.acl.AclWriteCommand;
import org.consulkv.cli.acl.GrantFlags;
import org.consulkv.cli.acl.UpdateFlags;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.server.security.acl.PolicyTemplate;
import org.jspecify.annotations.Nullable;

/// `consul acl binding-rule create` and `update`.
final class BindingRuleWrite extends AclWriteCommand {
  private final Flag description = flags.string("description", "TEXT", "Description of the rule");
  private final Flag bindType =
      flags
          .string("bind-type", "TYPE", "One of service, node, role, policy and templated-policy")
          .byDefault("service");
  private final Flag bindName =
      flags.string("bind-name", "NAME", "Name of what is granted; ${...} is replaced by a claim");
  private final Flag variables =
      flags.list("bind-vars", "name=VALUE", "Variable of a templated policy; may contain ${...}");
  private final Flag selector =
      flags.string("selector", "EXPRESSION", "Applies the rule only to identities that match");
  private final Flag method =
      flags
          .when(creates)
          .string("method", "NAME", "Auth method whose logins the rule applies to; required");
  private final @Nullable UpdateFlags update;

  BindingRuleWrite(boolean creates) {
    super(AclKind.BINDING_RULE, creates);
    update = creates ? null : new UpdateFlags(flags, kind);
  }

  @Override
  public CommandHelp describe() {
    if (creates) {
      return new CommandHelp(
          "consul acl binding-rule create -method=NAME -bind-name=NAME [options]",
          "Creates a binding rule",
          """
          The rule grants an identity, a role or a policy to the tokens of logins that
          match its selector.
          """,
          "consul acl binding-rule create -method=k8s -bind-name='${serviceaccount.name}'");
    }
    return new CommandHelp(
        "consul acl binding-rule update -id=ID [options]",
        "Changes a binding rule",
        """
        Each option replaces one field. The default of -bind-type applies only with
        -no-merge. Tokens of earlier logins do not change.
        """,
        "consul acl binding-rule update -id=5f1c -bind-type=role -bind-name=ops");
  }

  @Override
  protected String missingFlag() {
    if (update != null) {
      return update.hasId()
          ? ""
          : "Cannot update a binding rule without specifying the -id parameter";
    }
    if (method.text().isEmpty()) {
      return "Missing required '-method' flag";
    }
    if (bindType.text().isEmpty()) {
      return "Missing required '-bind-type' flag";
    }
    return bindName.text().isEmpty() ? "Missing required '-bind-name' flag" : "";
  }

  @Override
  protected JsonObject entry(Client client, Terminal terminal) {
    JsonObject rule = new JsonObject();
    method.copyTo(rule, "AuthMethod");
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
    description.copyTo(rule, "Description");
    bindType.copyTo(rule, "BindType");
    bindName.copyTo(rule, "BindName");
    selector.copyTo(rule, "Selector");
    if (variables.isSet() || (rule.has("BindVars") && !takesVariable(rule))) {
      rule.put("BindVars", GrantFlags.variables(variables, '='));
    }
    return rule;
  }

  private static boolean takesVariable(JsonObject rule) {
    return rule.text("BindType").equals("templated-policy")
        && PolicyTemplate.find(rule.text("BindName")).map(PolicyTemplate::needsName).orElse(true);
  }
}

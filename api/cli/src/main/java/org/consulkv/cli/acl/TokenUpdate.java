package org.consulkv.cli.acl;

import java.util.List;
import org.consulkv.cli.catalog.HclReader;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandError;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonObject;

/// `consul acl token update`. As in Consul, the flags replace all policies, roles and identities of
/// the token, even if none is given; with `-merge-…` they are added. A command with a flag that
/// Consul 1.10 lacks keeps the kinds of links that it does not name.
public final class TokenUpdate extends AclWriteCommand {
  private final GrantFlags grants;
  private final EntryFlags accessor = new EntryFlags(flags, AclKind.TOKEN);
  private final Flag description = flags.string("description", "What the token is for.");
  private final Flag mergePolicies =
      flags.toggle("merge-policies", "Keeps its policies and adds the given ones.");
  private final Flag mergeRoles =
      flags.toggle("merge-roles", "Keeps its roles and adds the given ones.");
  private final Flag mergeServices =
      flags.toggle(
          "merge-service-identities", "Keeps its service identities and adds the given ones.");
  private final Flag mergeNodes =
      flags.toggle("merge-node-identities", "Keeps its node identities and adds the given ones.");
  private final Flag upgrade =
      flags.toggle("upgrade-legacy", "Removes the rules of a token from before Consul 1.4.");
  private final Flag appendPolicyIds = flags.list("append-policy-id", "A policy to add.").hide();
  private final Flag appendPolicyNames =
      flags.list("append-policy-name", "A policy to add.").hide();
  private final Flag appendRoleIds = flags.list("append-role-id", "A role to add.").hide();
  private final Flag appendRoleNames = flags.list("append-role-name", "A role to add.").hide();
  private final Flag appendServices =
      flags.list("append-service-identity", "An identity to add.").hide();
  private final Flag appendNodes = flags.list("append-node-identity", "An identity to add.").hide();

  public TokenUpdate(HclReader hcl) {
    super(AclKind.TOKEN, false);
    grants = new GrantFlags(flags, true, hcl);
    grants.declareUpdateFlags(flags);
  }

  @Override
  String details() {
    return """

      The given policies, roles and identities replace those of the token. To add them
      instead, use -merge-policies, -merge-roles, …

      The flags -append-policy-id, -append-policy-name, -append-role-id, -append-role-name,
      and -append-service-identity and -append-node-identity add one link each. With these,
      or with -accessor-id, the kinds of links that you do not name stay as they are.
    """
        + accessor.help()
        + GrantFlags.TEMPLATE_UPDATE_HELP;
  }

  @Override
  String missingFlag() {
    return accessor.missingFlag();
  }

  @Override
  JsonObject entry(Client client, Terminal terminal) {
    JsonObject token = kind.read(client, accessor.find(client));
    if (description.isSet()) {
      token.put("Description", description.text());
    }
    if (upgrade.isOn()) {
      token.put("Rules", "");
    }
    update(
        terminal,
        token,
        "Policies",
        grants.policies(client),
        mergePolicies,
        GrantFlags.links(client, AclKind.POLICY, appendPolicyIds, appendPolicyNames));
    update(
        terminal,
        token,
        "Roles",
        grants.roles(client),
        mergeRoles,
        GrantFlags.links(client, AclKind.ROLE, appendRoleIds, appendRoleNames));
    update(
        terminal,
        token,
        "ServiceIdentities",
        grants.services(),
        mergeServices,
        GrantFlags.services(appendServices));
    update(
        terminal,
        token,
        "NodeIdentities",
        grants.nodes(),
        mergeNodes,
        GrantFlags.nodes(appendNodes));
    grants.addTemplates(token);
    return token;
  }

  private void update(
      Terminal terminal,
      JsonObject token,
      String field,
      List<JsonObject> given,
      Flag merge,
      List<JsonObject> appended) {
    if (!given.isEmpty() && !appended.isEmpty()) {
      throw new CommandError("Cannot both set and append to the token's " + field);
    }
    boolean keeps = merge.isOn() || (given.isEmpty() && keepsUnnamedLinks());
    if (!keeps && given.isEmpty() && !JsonObject.objectsOf(token.find(field)).isEmpty()) {
      terminal.error(
          "Warning: removing the token's " + field + "; -" + merge.name() + " would keep them");
    }
    GrantFlags.set(token, field, given, keeps);
    GrantFlags.set(token, field, appended, true);
  }

  private boolean keepsUnnamedLinks() {
    return flags.given().stream()
        .anyMatch(given ->
            given.flag().name().matches("accessor-id|append-.*|.*templated-policy(-file)?"));
  }

  @Override
  String id(JsonObject token) {
    return token.text("AccessorID");
  }
}

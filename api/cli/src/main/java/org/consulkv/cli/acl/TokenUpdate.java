package org.consulkv.cli.acl;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.services.HclReader;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.json.JsonObject;

/// `consul acl token update`. As in Consul, the flags replace all policies, roles and identities of
/// the token, even if none is given; with `-merge-…` they are added. A command with a flag that
/// Consul 1.10 lacks keeps the kinds of links that it does not name.
public final class TokenUpdate extends AclWriteCommand {
  private final GrantFlags grants;
  private final EntryFlags accessor = new EntryFlags(flags, AclKind.TOKEN);
  private final Flag description = flags.string("description", "TEXT", "Description of the token");
  private final Flag mergePolicies =
      flags.toggle("merge-policies", "Adds to the token's policies instead of replacing them");
  private final Flag mergeRoles =
      flags.toggle("merge-roles", "Adds to the token's roles instead of replacing them");
  private final Flag mergeServices =
      flags.toggle(
          "merge-service-identities", "Adds to its service identities instead of replacing them");
  private final Flag mergeNodes =
      flags.toggle(
          "merge-node-identities", "Adds to its node identities instead of replacing them");
  private final Flag upgrade =
      flags.toggle("upgrade-legacy", "Clears the embedded rules of a legacy token");
  private final Flag appendPolicyIds =
      flags.list("append-policy-id", "ID", "Like -policy-id, but keeps the other policies");
  private final Flag appendPolicyNames =
      flags.list("append-policy-name", "NAME", "Like -policy-name, but keeps the other policies");
  private final Flag appendRoleIds =
      flags.list("append-role-id", "ID", "Like -role-id, but keeps the other roles");
  private final Flag appendRoleNames =
      flags.list("append-role-name", "NAME", "Like -role-name, but keeps the other roles");
  private final Flag appendServices =
      flags.list(
          "append-service-identity",
          "NAME[:DC,...]",
          "Like -service-identity, but keeps the others");
  private final Flag appendNodes =
      flags.list("append-node-identity", "NAME:DC", "Like -node-identity, but keeps the others");

  public TokenUpdate(HclReader hcl) {
    super(AclKind.TOKEN, false);
    grants = new GrantFlags(flags, true, hcl);
    grants.declareUpdateFlags(flags);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul acl token update -accessor-id=ID [options]",
        "Changes a token",
        """
        The policies, roles, service identities and node identities that you specify
        replace those of the same kind. To add to them, use the -append or -merge
        options.

        With -id, the kinds that you do not specify are removed from the token. They
        stay if you use -accessor-id, an -append option or an option for templated
        policies.
        """,
        "consul acl token update -accessor-id=5f1c -append-policy-name=metrics");
  }

  @Override
  protected String missingFlag() {
    return accessor.missingFlag();
  }

  @Override
  protected JsonObject entry(Client client, Terminal terminal) {
    JsonObject token = kind.read(client, accessor.find(client));
    description.copyTo(token, "Description");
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
}

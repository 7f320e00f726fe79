package org.consulkv.cli.acl;

import org.consulkv.cli.catalog.HclReader;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// `consul acl role create` and `update`.
public final class RoleWrite extends AclWriteCommand {
  private final GrantFlags grants;
  private final Flag name = flags.string("name", "The name of the role.");
  private final Flag description = flags.string("description", "What the role is for.");
  private final @Nullable UpdateFlags update;

  public RoleWrite(boolean creates, HclReader hcl) {
    super(AclKind.ROLE, creates);
    grants = new GrantFlags(flags, false, hcl);
    update = creates ? null : new UpdateFlags(flags, kind);
    if (!creates) {
      grants.declareUpdateFlags(flags);
    }
  }

  @Override
  String details() {
    return creates ? GrantFlags.TEMPLATE_HELP : GrantFlags.TEMPLATE_UPDATE_HELP;
  }

  @Override
  String missingFlag() {
    if (update != null) {
      return update.hasId() ? "" : "Cannot update a role without specifying the -id parameter";
    }
    if (grants.isEmpty()) {
      return "Cannot create a role without specifying -policy-name, -policy-id,"
          + " -service-identity, or -node-identity at least once";
    }
    return name.text().isEmpty() ? "Missing require '-name' flag" : "";
  }

  @Override
  JsonObject entry(Client client, Terminal terminal) {
    JsonObject role = update == null ? new JsonObject() : update.base(client, name.text());
    if (name.isSet()) {
      role.put("Name", name.text());
    }
    if (description.isSet()) {
      role.put("Description", description.text());
    }
    GrantFlags.set(role, "Policies", grants.policies(client), true);
    GrantFlags.set(role, "ServiceIdentities", grants.services(), true);
    GrantFlags.set(role, "NodeIdentities", grants.nodes(), true);
    grants.addTemplates(role);
    return role;
  }

  @Override
  String id(JsonObject role) {
    return role.text("ID");
  }
}

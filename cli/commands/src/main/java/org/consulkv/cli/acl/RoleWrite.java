package org.consulkv.cli.acl;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.services.HclReader;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// `consul acl role create` and `update`.
public final class RoleWrite extends AclWriteCommand {
  private final GrantFlags grants;
  private final Flag name =
      flags.string("name", "NAME", creates ? "Name of the role; required" : "Renames the role");
  private final Flag description = flags.string("description", "TEXT", "Description of the role");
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
  public CommandHelp describe() {
    if (creates) {
      return new CommandHelp(
          "consul acl role create -name=NAME [options]",
          "Creates a role",
          """
          Specify at least one policy, identity or templated policy. Tokens that have the
          role get all of them.
          """,
          "consul acl role create -name=ops -policy-name=web -policy-name=metrics");
    }
    return new CommandHelp(
        "consul acl role update -id=ID [options]",
        "Changes a role",
        """
        The policies and identities that you specify are added to the role. With
        -no-merge they replace them.
        """,
        "consul acl role update -id=5f1c -policy-name=billing");
  }

  @Override
  protected String missingFlag() {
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
  protected JsonObject entry(Client client, Terminal terminal) {
    JsonObject role = update == null ? new JsonObject() : update.base(client, name.text());
    name.copyTo(role, "Name");
    description.copyTo(role, "Description");
    for (String field : List.of("Policies", "ServiceIdentities", "NodeIdentities")) {
      GrantFlags.set(role, field, grants.links.of(field, client), true);
    }
    grants.addTemplates(role);
    return role;
  }
}

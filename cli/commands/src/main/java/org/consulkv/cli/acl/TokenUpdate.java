package org.consulkv.cli.acl;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.services.HclReader;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.json.JsonObject;

/// `consul acl token update`. As in Consul, the flags replace the token's links of their kind; with
/// `-merge-…` they are added. Unlike in Consul 1.10, the other kinds stay.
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
  private final Flag noMerge =
      flags.toggle("no-merge", "Clears the description and the links that you do not specify");
  private final Flag upgrade =
      flags.toggle("upgrade-legacy", "Clears the embedded rules of a legacy token");
  private final LinkFlags appendFlags =
      new LinkFlags(
          flags.list("append-policy-id", "ID", "Like -policy-id, but keeps the other policies"),
          flags.list(
              "append-policy-name", "NAME", "Like -policy-name, but keeps the other policies"),
          flags.list("append-role-id", "ID", "Like -role-id, but keeps the other roles"),
          flags.list("append-role-name", "NAME", "Like -role-name, but keeps the other roles"),
          flags.list(
              "append-service-identity",
              "NAME[:DC,...]",
              "Like -service-identity, but keeps the others"),
          flags.list(
              "append-node-identity", "NAME:DC", "Like -node-identity, but keeps the others"));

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

        What you do not specify stays, unless you add -no-merge. A -merge option keeps
        its kind even then.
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
    if (noMerge.isOn()) {
      token.put("Description", "").put("TemplatedPolicies", List.of());
    }
    description.copyTo(token, "Description");
    if (upgrade.isOn()) {
      token.put("Rules", "");
    }
    update(token, "Policies", mergePolicies, client);
    update(token, "Roles", mergeRoles, client);
    update(token, "ServiceIdentities", mergeServices, client);
    update(token, "NodeIdentities", mergeNodes, client);
    grants.addTemplates(token);
    return token;
  }

  private void update(JsonObject token, String field, Flag merge, Client client) {
    List<JsonObject> given = grants.links.of(field, client);
    List<JsonObject> appended = appendFlags.of(field, client);
    if (!given.isEmpty() && !appended.isEmpty()) {
      throw new CommandError("Cannot both set and append to the token's " + field);
    }
    boolean replaces = !given.isEmpty() || (noMerge.isOn() && appended.isEmpty());
    GrantFlags.set(token, field, given, merge.isOn() || !replaces);
    GrantFlags.set(token, field, appended, true);
  }
}

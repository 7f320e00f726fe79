package org.consulkv.cli.acl;

import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.services.HclReader;
import org.consulkv.protocol.json.JsonObject;

/// `consul acl token create`.
public final class TokenCreate extends AclWriteCommand {
  private final GrantFlags grants;
  private final Flag description = flags.string("description", "TEXT", "Description of the token");
  private final Flag accessor =
      flags.string("accessor", "UUID", "Accessor ID to use instead of a random one");
  private final Flag secret =
      flags.string("secret", "UUID", "Secret to use instead of a random one");
  private final Flag local = flags.toggle("local", "Makes the token valid only in this datacenter");
  private final Flag expires =
      flags.duration("expires-ttl", "", "Makes the token expire after this time");
  private final SinkFlags sink = new SinkFlags(flags);

  public TokenCreate(HclReader hcl) {
    super(AclKind.TOKEN, true);
    grants = new GrantFlags(flags, true, hcl);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul acl token create [options]",
        "Issues a new token",
        """
        Specify at least one policy, role, identity or templated policy. In the output,
        SecretID is what clients send, and AccessorID is how commands name the token.
        """,
        "consul acl token create -description='web servers' -policy-name=web",
        "consul acl token create -service-identity=web -token-sink-file=web.token",
        "consul acl token create -templated-policy=builtin/service -var=name:web");
  }

  @Override
  protected String missingFlag() {
    return grants.isEmpty()
        ? "Cannot create a token without specifying -policy-name, -policy-id, -role-name,"
            + " -role-id, -service-identity, or -node-identity at least once"
        : "";
  }

  @Override
  protected JsonObject entry(Client client, Terminal terminal) {
    sink.requireUsable();
    JsonObject token =
        new JsonObject()
            .put("AccessorID", accessor.text())
            .put("SecretID", secret.text())
            .put("Description", description.text())
            .put("Policies", grants.links.of("Policies", client))
            .put("Roles", grants.links.of("Roles", client))
            .put("ServiceIdentities", grants.links.of("ServiceIdentities", client))
            .put("NodeIdentities", grants.links.of("NodeIdentities", client))
            .put("Local", local.isOn());
    grants.addTemplates(token);
    return expires.isSet() ? token.put("ExpirationTTL", expires.text()) : token;
  }

  @Override
  protected JsonObject afterWrite(JsonObject token) {
    return sink.save(token);
  }
}

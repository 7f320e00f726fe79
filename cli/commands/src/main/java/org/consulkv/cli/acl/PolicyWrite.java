package org.consulkv.cli.acl;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// `consul acl policy create` and `update`.
public final class PolicyWrite extends AclWriteCommand {

  private final Flag name =
      flags.string(
          "name",
          "NAME",
          creates ? "Name of the policy; required" : "Selects the policy or, with -id, renames it");
  private final Flag description = flags.string("description", "TEXT", "Description of the policy");
  private final Flag rules =
      flags.string(
          "rules", "RULES", "Rules in HCL or JSON: the text, @FILE, or - for standard input");
  private final Flag datacenters =
      flags.list("valid-datacenter", "NAME", "Restricts the policy to this datacenter");
  private final @Nullable UpdateFlags update;
  private final Flag oldToken =
      flags
          .when(creates)
          .string(
              "from-token",
              "ID",
              "Takes the rules from a legacy token: its accessor ID, @FILE or -");
  private final Flag bySecret =
      flags
          .when(creates)
          .toggle("token-secret", "Treats the value of -from-token as the token's secret");

  public PolicyWrite(boolean creates) {
    super(AclKind.POLICY, creates);
    update = creates ? null : new UpdateFlags(flags, kind);
  }

  /// Reads the rules of a legacy token, from before Consul 1.4.
  private String rulesOfOldToken(Client client, Terminal terminal) {
    String given = InputFiles.textOf(oldToken.text(), terminal).strip();
    String accessor = bySecret.isOn() ? accessorOf(given, client) : given;
    return client.get("/v1/acl/rules/translate/" + PercentEncoding.key(accessor)).sendOk().text();
  }

  private static String accessorOf(String secret, Client client) {
    for (JsonObject token : client.get(AclKind.TOKEN.listPath()).sendOk().objects()) {
      if (token.text("SecretID").equals(secret)) {
        return token.text("AccessorID");
      }
    }
    throw new CommandError("No token has the secret ID of -from-token");
  }

  @Override
  public CommandHelp describe() {
    if (creates) {
      return new CommandHelp(
          "consul acl policy create -name=NAME [options]",
          "Creates a policy",
          """
          A policy is a named list of rules. It takes effect when you grant it to a token
          or a role.
          """,
          "consul acl policy create -name=web -rules=@web.hcl",
          "consul acl policy create -name=app -rules='key_prefix \"app/\" { policy = \"read\" }'");
    }
    return new CommandHelp(
        "consul acl policy update [options]",
        "Changes a policy",
        """
        Select the policy with -id or -name. Each option replaces one field; -rules
        replaces all rules.
        """,
        "consul acl policy update -name=web -rules=@web.hcl");
  }

  @Override
  protected String missingFlag() {
    if (update == null) {
      return name.text().isEmpty() ? "Missing require '-name' flag" : "";
    }
    return update.hasId() || !name.text().isEmpty()
        ? ""
        : "Must specify either the -id or -name parameters";
  }

  @Override
  protected boolean selectsByName() {
    return update != null && !update.hasId();
  }

  @Override
  protected JsonObject entry(Client client, Terminal terminal) {
    JsonObject policy = update == null ? new JsonObject() : update.base(client, name.text());
    name.copyTo(policy, "Name");
    description.copyTo(policy, "Description");
    if (datacenters.isSet()) {
      policy.put("Datacenters", datacenters.all());
    }
    if (oldToken.isSet()) {
      if (rules.isSet()) {
        throw new CommandError("Cannot specify both -rules and -from-token");
      }
      return policy.put("Rules", rulesOfOldToken(client, terminal));
    }
    return rules.isSet() ? policy.put("Rules", InputFiles.textOf(rules.text(), terminal)) : policy;
  }

  @Override
  protected List<String> explainRefusal(JsonObject policy, Client lookups) {
    String given = rules.text();
    if (given.startsWith("@") && areInvalid(policy.text("Rules"), lookups)) {
      return List.of(
          "Check the rules in "
              + given.substring(1)
              + ". Expected HCL or JSON such as: key_prefix \"app/\" { policy = \"read\" }");
    }
    return new File(given).isFile()
        ? List.of("To read the rules from a file, use -rules=@" + given)
        : List.of();
  }

  /// Asks the agent, because a policy is also refused for its name. Returns true if it gets no
  /// answer.
  private static boolean areInvalid(String rules, Client lookups) {
    try {
      return lookups
          .post("/v1/internal/ui/check-rules")
          .body(rules.getBytes(StandardCharsets.UTF_8))
          .sendOk()
          .object()
          .has("Error");
    } catch (ClientError _) {
      return true;
    }
  }
}

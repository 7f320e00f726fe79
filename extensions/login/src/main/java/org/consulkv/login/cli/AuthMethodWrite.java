package org.consulkv.login.cli;

import java.nio.charset.StandardCharsets;
import org.consulkv.cli.acl.AclKind;
import org.consulkv.cli.acl.AclWriteCommand;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;

/// `consul acl auth-method create` and `update`.
final class AuthMethodWrite extends AclWriteCommand {
  private final Flag name = flags.string("name", "NAME", "Name of the auth method; required");
  private final Flag type =
      flags.string("type", "TYPE", "One of aws-iam, jwt, kubernetes, oidc; required for create");
  private final Flag description =
      flags.string("description", "TEXT", "Description of the auth method");
  private final Flag displayName = flags.string("display-name", "TEXT", "Display name");
  private final Flag maxTokenTtl =
      flags.duration("max-token-ttl", "", "Lifetime of the tokens that logins create");
  private final Flag locality =
      flags.string(
          "token-locality",
          "SCOPE",
          "Where those tokens are valid: local (this datacenter) or global");
  private final Flag config =
      flags.string(
          "config", "JSON", "Settings of the type: a JSON object, @FILE, or - for standard input");
  private final Flag host =
      flags.string("kubernetes-host", "URL", "Kubernetes API server that verifies pod tokens");
  private final Flag certificate =
      flags.string(
          "kubernetes-ca-cert", "PEM", "CA certificate of that API server: the text, @FILE or -");
  private final Flag account =
      flags.string(
          "kubernetes-service-account-jwt", "JWT", "Credential for requests to that API server");
  private final Flag noMerge =
      flags
          .when(!creates)
          .toggle("no-merge", "Clears the fields that you do not specify, except the type");

  AuthMethodWrite(boolean creates) {
    super(AclKind.AUTH_METHOD, creates);
  }

  @Override
  public CommandHelp describe() {
    if (creates) {
      return new CommandHelp(
          "consul acl auth-method create -name=NAME -type=TYPE [options]",
          "Creates or replaces an auth method",
          """
          An auth method verifies identities from another system for "consul login". A
          login succeeds only if one of its binding rules applies. A method with the same
          name loses all settings that are not given again, and keeps its binding rules.
          "consul acl auth-method update" changes individual settings.
          """,
          "consul acl auth-method create -name=ci -type=jwt -config=@ci.json -max-token-ttl=1h");
    }
    return new CommandHelp(
        "consul acl auth-method update -name=NAME [options]",
        "Changes an auth method",
        """
        Each option replaces one field; -config replaces all settings of the type.
        """,
        "consul acl auth-method update -name=ci -max-token-ttl=15m");
  }

  @Override
  protected String missingFlag() {
    if (name.text().isEmpty()) {
      return "Missing required '-name' flag";
    }
    return creates && type.text().isEmpty() ? "Missing required '-type' flag" : "";
  }

  @Override
  protected boolean selectsByName() {
    return true;
  }

  @Override
  protected JsonObject entry(Client client, Terminal terminal) {
    JsonObject method = creates ? new JsonObject() : kind.read(client, name.text());
    if (noMerge.isOn()) {
      method = new JsonObject().put("Type", method.text("Type"));
    }
    method.put("Name", name.text());
    type.copyTo(method, "Type");
    description.copyTo(method, "Description");
    displayName.copyTo(method, "DisplayName");
    maxTokenTtl.copyTo(method, "MaxTokenTTL");
    locality.copyTo(method, "TokenLocality");
    if (config.isSet()) {
      method.put("Config", parsed(InputFiles.textOf(config.text(), terminal)));
    }
    JsonObject settings = method.object("Config");
    host.copyTo(settings, "Host");
    if (certificate.isSet()) {
      settings.put("CACert", InputFiles.textOf(certificate.text(), terminal));
    }
    account.copyTo(settings, "ServiceAccountJWT");
    return method.put("Config", settings);
  }

  private static JsonObject parsed(String json) {
    try {
      if (JsonReader.read(json.getBytes(StandardCharsets.UTF_8)) instanceof JsonObject object) {
        return object;
      }
      throw new CommandError("Error parsing JSON for -config: not an object");
    } catch (JsonError e) {
      throw new CommandError("Error parsing JSON for -config: " + e.text());
    }
  }
}

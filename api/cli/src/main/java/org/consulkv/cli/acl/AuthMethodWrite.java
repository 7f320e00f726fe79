package org.consulkv.cli.acl;

import java.nio.charset.StandardCharsets;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandError;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.json.JsonError;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// `consul acl auth-method create` and `update`.
public final class AuthMethodWrite extends AclWriteCommand {
  private final Flag name = flags.string("name", "The name of the auth method.");
  private final Flag type =
      flags.string("type", "The type of the auth method: jwt, kubernetes or oidc.");
  private final Flag description = flags.string("description", "What the auth method is for.");
  private final Flag displayName = flags.string("display-name", "A name for the web UI.");
  private final Flag maxTokenTtl =
      flags.declare("max-token-ttl", FlagKind.DURATION, "", "Lifetime of its tokens.");
  private final Flag locality =
      flags.string("token-locality", "Where its tokens are valid: local (default) or global.");
  private final Flag config =
      flags.string("config", "Configuration as JSON; @FILE reads a file, - reads standard input.");
  private final Flag host = flags.string("kubernetes-host", "Address of the Kubernetes API.");
  private final Flag certificate =
      flags.string(
          "kubernetes-ca-cert", "CA certificate of the Kubernetes API; @FILE reads a file.");
  private final Flag account =
      flags.string("kubernetes-service-account-jwt", "Token for requests to the Kubernetes API.");
  private final @Nullable Flag noMerge;

  public AuthMethodWrite(boolean creates) {
    super(AclKind.AUTH_METHOD, creates);
    noMerge = creates ? null : flags.toggle("no-merge", "Resets all fields that are not given.");
  }

  @Override
  String missingFlag() {
    if (name.text().isEmpty()) {
      return "Missing required '-name' flag";
    }
    return creates && type.text().isEmpty() ? "Missing required '-type' flag" : "";
  }

  @Override
  boolean showsHelpOnError() {
    return true;
  }

  @Override
  JsonObject entry(Client client, Terminal terminal) {
    JsonObject method = creates ? new JsonObject() : kind.read(client, name.text());
    if (noMerge != null && noMerge.isOn()) {
      method = new JsonObject().put("Type", method.text("Type"));
    }
    method.put("Name", name.text());
    set(method, "Type", type);
    set(method, "Description", description);
    set(method, "DisplayName", displayName);
    set(method, "MaxTokenTTL", maxTokenTtl);
    set(method, "TokenLocality", locality);
    if (config.isSet()) {
      method.put("Config", parsed(InputFiles.dataOf(config.text(), terminal)));
    }
    JsonObject settings = method.object("Config");
    set(settings, "Host", host);
    if (certificate.isSet()) {
      byte[] pem = InputFiles.dataOf(certificate.text(), terminal);
      settings.put("CACert", new String(pem, StandardCharsets.UTF_8));
    }
    set(settings, "ServiceAccountJWT", account);
    return method.put("Config", settings);
  }

  private static void set(JsonObject object, String field, Flag flag) {
    if (flag.isSet()) {
      object.put(field, flag.text());
    }
  }

  private static JsonObject parsed(byte[] json) {
    try {
      if (JsonReader.read(json) instanceof JsonObject object) {
        return object;
      }
      throw new CommandError("Error parsing JSON for -config: not an object");
    } catch (JsonError e) {
      throw new CommandError("Error parsing JSON for -config: " + e.text());
    }
  }

  @Override
  String id(JsonObject method) {
    return method.text("Name");
  }
}

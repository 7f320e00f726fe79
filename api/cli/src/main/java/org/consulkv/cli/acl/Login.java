package org.consulkv.cli.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.json.JsonObject;

/// `consul login`.
public final class Login extends ClientCommand {
  private final Flag method = flags.string("method", "The name of the auth method.");
  private final Flag bearer =
      flags.string("bearer-token-file", "File with the credentials for the auth method.");
  private final Flag sink =
      flags.string("token-sink-file", "File to write the secret of the new token to.");
  private final Flag meta =
      flags.list("meta", "Metadata for the token's description, as key=value; may be repeated.");
  private final Flag type =
      flags.string("type", "The type of the auth method: jwt, kubernetes or oidc.");
  private final Flag callbackAddress =
      flags
          .declare(
              "oidc-callback-listen-addr",
              FlagKind.STRING,
              "localhost:8550",
              "The address to which the browser returns after a login with -type=oidc.")
          .hide();

  public Login() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul login [options]

      Exchanges the credentials of another system for a token. The token's secret is
      written to a file that only its owner can read. "consul logout" deletes the
      token. With -type=oidc you log in with a browser, which then returns to the
      address in -oidc-callback-listen-addr (default localhost:8550).

          $ consul login -method kube -bearer-token-file jwt -token-sink-file consul.token

      With -type=oidc you log in with your browser. The variable BROWSER selects it.

          $ consul login -type oidc -method sso -token-sink-file consul.token
    """;
  }

  @Override
  protected String failure() {
    return "Error logging in";
  }

  private String missingFlag() {
    if (method.text().isEmpty()) {
      return "Missing required '-method' flag";
    }
    if (sink.text().isEmpty()) {
      return "Missing required '-token-sink-file' flag";
    }
    if (type.text().equals("oidc")) {
      return bearer.text().isEmpty() ? "" : "Cannot use '-bearer-token-file' with '-type=oidc'";
    }
    if (!List.of("", "jwt", "kubernetes").contains(type.text())) {
      return "Unsupported -type \"" + type.text() + "\": must be jwt, kubernetes or oidc";
    }
    return bearer.text().isEmpty() ? "Missing required '-bearer-token-file' flag" : "";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (!missingFlag().isEmpty()) {
      return terminal.fail(missingFlag());
    }
    JsonObject labels = new JsonObject();
    for (String pair : meta.all()) {
      int equals = pair.indexOf('=');
      if (equals < 0) {
        return terminal.fail("Malformed -meta \"" + pair + "\": must be key=value");
      }
      labels.put(pair.substring(0, equals), pair.substring(equals + 1));
    }
    JsonObject token;
    try {
      token =
          type.text().equals("oidc")
              ? new BrowserLogin(client, terminal, method.text())
                  .run(callbackAddress.text(), labels)
              : withBearerToken(client, labels);
    } catch (IOException e) {
      return terminal.fail(String.valueOf(e.getMessage()));
    }
    try {
      DurableFiles.writeSecret(Path.of(sink.text()), token.text("SecretID"));
    } catch (IOException e) {
      return terminal.fail("Error writing token to file sink: " + e.getMessage());
    }
    return ExitCode.OK;
  }

  private JsonObject withBearerToken(Client client, JsonObject labels) throws IOException {
    String credentials = new String(InputFiles.read(bearer.text()), UTF_8).strip();
    if (credentials.isEmpty()) {
      throw new IOException("No bearer token found in " + bearer.text());
    }
    return AclCommand.send(
        client.post("/v1/acl/login"),
        new JsonObject()
            .put("AuthMethod", method.text())
            .put("BearerToken", credentials)
            .put("Meta", labels));
  }
}

package org.consulkv.cli.alert;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.consulkv.alert.WatchKeys;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.text.Quoting;
import org.consulkv.base.text.SecretUrls;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.SecretFile;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.ShellWords;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// `consul alert setup`.
public final class AlertSetup extends AlertCommand {
  private final Flag url = flags.string("url", "URL", "Webhook that receives the alerts; required");
  private final Flag text =
      flags.toggle("text", "Sends a body with the field text, as Slack and Mattermost need");
  private final Flag heartbeatUrl =
      flags.string("heartbeat-url", "URL", "Dead man's switch, which gets a request every minute");
  private final Flag recoveries =
      flags.toggle("recoveries", "Also reports when a check that has failed passes again");
  private final Flag prefix =
      flags.list("key-prefix", "PREFIX", "Also reports outputs and lost locks of these keys");
  private final SecretFile secretFile = new SecretFile(flags, "FILE");

  public AlertSetup() {
    super("Error setting up alerts");
    limitOwnArguments(1);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul alert setup -url=URL [options] [FILE]",
        "Writes the configuration, policy and token of a shared watch",
        """
        The watch posts each failure of the activity log to the URL, at least once,
        while any of its agents runs. Put FILE into the configuration directory of each
        server, and run "consul reload" there. Without FILE, the configuration is
        printed.
        With ACLs, the command needs acl:write. It writes the policy watch-NAME, and
        creates a token, which may read all nodes and services, and the names and
        statuses of all checked keys. It may read the values and outputs only of the
        keys that -key-prefix names.
        """,
        "consul alert setup -url=https://chat.example.com/hooks/SECRET -text alerts.hcl");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String name = watchName();
    requireUrl(url);
    if (heartbeatUrl.isSet()) {
      requireUrl(heartbeatUrl);
    }
    if (arguments.size() > 1) {
      return failWithHelp(
          "Too many arguments (expected 0 or 1, got " + arguments.size() + ")", terminal);
    }
    if (arguments.isEmpty() && secretFile.mayBeReplaced()) {
      return terminal.fail("Error! -replace needs a FILE");
    } else if (arguments.isEmpty()) {
      terminal.printText(configuration(name, createToken(name, client)).stripTrailing());
      return ExitCode.OK;
    }

    Path file = Path.of(arguments.getFirst()).toAbsolutePath();
    if (!file.toString().endsWith(".hcl")) {
      return terminal.fail("FILE must end with .hcl, or agents do not read it");
    }
    secretFile.requireUsable(file);
    write(file, configuration(name, createToken(name, client)));
    terminal.print(
        "Wrote "
            + file
            + ". Copy it to the configuration directory of each server, and run \"consul reload\""
            + " there.");
    terminal.print(
        "Then try it: consul alert test"
            + (name.equals("alerts") ? "" : " -name=" + ShellWords.quote(name)));
    return ExitCode.OK;
  }

  private static void requireUrl(Flag flag) {
    if (!SecretUrls.isWellFormed(flag.text())) {
      throw new CommandError("-" + flag.name() + " must be a URL such as https://HOST/PATH");
    }
  }

  /// Returns the secret; empty without ACLs.
  private String createToken(String name, Client client) {
    String policy = "watch-" + name;
    String path = "/v1/acl/policy";
    try (Response existing = client.request("GET", path + "/name/" + policy).send()) {
      if (existing.status() == 401) {
        return "";
      }
      if (existing.status() == 200 && existing.json() instanceof JsonObject found) {
        path += "/" + found.text("ID");
      }
    }
    String purpose = "shared watch " + name;
    client
        .put(path)
        .jsonBody(
            new JsonObject()
                .put("Name", policy)
                .put("Description", purpose)
                .put("Rules", rules(name)))
        .sendOk()
        .close();
    JsonObject token =
        new JsonObject()
            .put("Description", purpose)
            .put("Policies", List.of(new JsonObject().put("Name", policy)));
    return client.put("/v1/acl/token").jsonBody(token).sendOk().requiredObject().text("SecretID");
  }

  private String rules(String name) {
    var rules = new StringBuilder();
    for (String resource : List.of("node", "service", "session")) {
      rules.append(resource).append("_prefix \"\" { policy = \"read\" }\n");
    }
    rules.append("operator = \"read\"\nkey_status = \"read\"\n");
    for (String keys : prefix.all()) {
      rules.append("key_prefix ").append(Quoting.hcl(keys)).append(" { policy = \"list\" }\n");
    }
    return rules
        + "key_prefix "
        + Quoting.hcl(WatchKeys.prefix(name))
        + " { policy = \"write\" }\n";
  }

  private String configuration(String name, String token) {
    List<String> lines = new ArrayList<>();
    lines.add("type = \"activity\"");
    lines.add("failures = true");
    if (recoveries.isOn()) {
      lines.add("recoveries = true");
    }
    lines.add("shared = " + Quoting.hcl(name));
    if (!token.isEmpty()) {
      lines.add("token = " + Quoting.hcl(token));
    }
    lines.add("handler_type = \"http\"");
    lines.add(
        "http_handler_config { path = "
            + Quoting.hcl(url.text())
            + (text.isOn() ? ", body = \"text\"" : "")
            + " }");
    if (heartbeatUrl.isSet()) {
      lines.add("heartbeat_url = " + Quoting.hcl(heartbeatUrl.text()));
    }
    return "# Written by \"consul alert setup\". It contains secrets.\nwatches = [{\n"
        + String.join("\n", lines).indent(2)
        + "}]\n";
  }

  /// The file gets the group of its directory, because the agent's user reads it as a member of
  /// that.
  private void write(Path file, String content) {
    try {
      DurableFiles.writeSecret(file, content);
      PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
      if (view != null && shareGroup(view, Objects.requireNonNull(file.getParent()))) {
        view.setPermissions(PosixFilePermissions.fromString("rw-r-----"));
      }
    } catch (IOException e) {
      throw new CommandError(failure() + ": cannot write " + file + ": " + FileErrors.describe(e));
    }
  }

  private static boolean shareGroup(PosixFileAttributeView file, Path directory) {
    try {
      file.setGroup(Files.readAttributes(directory, PosixFileAttributes.class).group());
      return true;
    } catch (IOException _) {
      return false; // the user is not a member, so the file stays private
    }
  }
}

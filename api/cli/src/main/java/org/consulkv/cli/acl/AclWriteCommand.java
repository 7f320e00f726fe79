package org.consulkv.cli.acl;

import java.io.Console;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonObject;

/// A command that creates or updates an entry of the ACL system.
public abstract class AclWriteCommand extends AclCommand {
  protected final boolean creates;
  private final Flag meta = flags.toggle("meta", "Adds the hash and Raft indexes to the output");

  protected AclWriteCommand(AclKind kind, boolean creates) {
    super(
        kind,
        RequestScope.NAMESPACE,
        creates ? "Failed to create new " + kind.label() : "Failed to update " + kind.label());
    this.creates = creates;
  }

  /// Returns an error if a required flag is missing, and otherwise an empty string.
  protected abstract String missingFlag();

  /// Whether the error about a missing flag is followed by the help.
  protected boolean showsHelpOnError() {
    return false;
  }

  /// Returns the entry to write. When updating, its id (or the name of an auth method) selects the
  /// entry to change.
  protected abstract JsonObject entry(Client client, Terminal terminal);

  /// Returns the id of the entry to change.
  protected abstract String id(JsonObject entry);

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    boolean _ = isJson();
    String missing = missingFlag();
    if (!missing.isEmpty()) {
      return terminal.fail(showsHelpOnError() ? missing + "\n" + shortHelp() : missing);
    }
    JsonObject entry = entry(client, terminal);
    String path = creates ? kind.path() : kind.path(id(entry));
    Response response = client.put(path).jsonBody(entry).sendOk();
    int status = show(response.object(), meta.isOn(), terminal);
    for (String warning : response.headers("X-Consul-Warning")) {
      if (!isAboutForeignRule(warning) || isInteractive()) {
        terminal.error("Warning: " + warning);
      }
    }
    return status;
  }

  @SuppressWarnings("SystemConsoleNull") // Java 25 returns null again if there is no terminal
  private static boolean isInteractive() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }

  /// Whether the name of a rule resembles none of ours, so that it is no misspelling. Consul prints
  /// nothing for such a rule, and scripts get the same; a person at a terminal gets the warning.
  private static boolean isAboutForeignRule(String warning) {
    return warning.contains(" is not a kind of rule and has no effect; expected ")
        && !warning.contains("_prefix\" is not");
  }
}

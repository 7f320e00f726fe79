package org.consulkv.cli.acl;

import java.io.Console;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// A command that creates or updates an entry of the ACL system.
public abstract class AclWriteCommand extends AclCommand {
  protected final boolean creates;
  private final Flag meta = flags.toggle("meta", "Adds the hash and Raft indexes to the output");

  private JsonObject sent = new JsonObject();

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
  private boolean showsHelpOnError() {
    return kind == AclKind.AUTH_METHOD
        || (creates && (kind == AclKind.POLICY || kind == AclKind.BINDING_RULE));
  }

  /// Returns the entry to write. When updating, its id (or the name of an auth method) selects the
  /// entry to change.
  protected abstract JsonObject entry(Client client, Terminal terminal);

  /// Whether `-name` selects the entry to update, instead of renaming it.
  protected boolean selectsByName() {
    return false;
  }

  private boolean changesNothing(String flag) {
    return flag.matches("id|accessor-id|format|meta|merge-.*")
        || (flag.equals("name") && selectsByName());
  }

  /// Processes the stored entry, and returns it as it is to be printed.
  protected JsonObject afterWrite(JsonObject stored) {
    return stored;
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String missing = missingFlag();
    if (!missing.isEmpty()) {
      terminal.error(missing);
      if (showsHelpOnError()) {
        terminal.usage(shortHelp());
      }
      return ExitCode.FAILED;
    }
    if (!creates && !flags.hasOptionBeside(this::changesNothing)) {
      return terminal.fail("Nothing to update: add an option such as -description; -h lists them");
    }
    sent = entry(client, terminal);
    String path = creates ? kind.path() : kind.path(kind.id(sent));
    Response response = client.put(path).jsonBody(sent).sendOk();
    int status = show(afterWrite(response.object()), meta.isOn(), terminal);
    List<String> warnings = response.headers("X-Consul-Warning");
    List<String> kinds = response.headers("X-Consul-Warning-Kind");
    for (int i = 0; i < warnings.size(); i++) {
      // Consul prints nothing for a rule whose name resembles none of ours, and scripts get the
      // same.
      if (i >= kinds.size() || !kinds.get(i).equals("foreign-rule") || isInteractive()) {
        terminal.error("Warning: " + warnings.get(i));
      }
    }
    return status;
  }

  @Override
  protected final List<String> nextSteps(ClientError failed, Client lookups) {
    return failed.isInvalid() ? explainRefusal(sent, lookups) : List.of();
  }

  /// Returns the hints for an entry that the agent has refused.
  protected List<String> explainRefusal(JsonObject entry, Client lookups) {
    List<String> policies = AclKind.POLICY.hintsOnMissing(entry.objects("Policies"), lookups);
    return policies.isEmpty()
        ? AclKind.ROLE.hintsOnMissing(entry.objects("Roles"), lookups)
        : policies;
  }

  @SuppressWarnings("SystemConsoleNull") // Java 25 returns null again if there is no terminal
  private static boolean isInteractive() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }
}

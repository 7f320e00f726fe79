package org.consulkv.cli.kv;

import java.util.List;
import java.util.Map;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.SafetySnapshotNote;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.folder.SyncedPrefix;
import org.consulkv.guard.Guard;
import org.consulkv.process.ExitCode;
import org.consulkv.process.ShellWords;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;

/// `consul kv delete`.
public final class KvDelete extends ClientCommand {
  private final Flag cas =
      flags.toggle("cas", "Deletes only if the key still has the index in -modify-index");
  private final Flag modifyIndex =
      flags.unsigned("modify-index", "0", "Index for -cas; must be greater than 0");
  private final Flag recurse =
      flags.toggle("recurse", "Deletes all keys that start with KEY; not with -cas");

  private final Flag allowNoUndo = SafetySnapshotNote.declareOverride(flags);
  private final Flag message = MessageFlag.declare(flags);
  private final GuardFlags guard = new GuardFlags(flags);

  public KvDelete() {
    super(RequestScope.NAMESPACE, "Error! Failed deleting");
    limitTextArguments(0);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv delete [options] [KEY]",
        "Removes one key or a whole prefix",
        """
        Deleting a key that does not exist succeeds. With -recurse and without KEY, the
        command deletes every key in the store. Before that, or the delete of a large
        folder, the leader saves a snapshot. If it cannot, nothing is deleted.
        A prefix is plain text: "app" includes apple/x, and "app/" does not. On a
        terminal, -recurse reports what it has deleted, and how to restore it.
        """
            + GuardFlags.HELP,
        "consul kv delete app/color",
        "consul kv delete -recurse app/");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.of(arguments);
    String error = error(key);
    if (!error.isEmpty()) {
      return terminal.fail(error);
    }
    failAs("Error! Did not delete " + (recurse.isOn() ? "prefix " : "key ") + key);
    guard.validate();
    if (guard.isSet()) {
      return deleteGuarded(key, client, terminal);
    }
    Request request = KvCalls.delete(client, key);
    request.paramIf(message.isSet(), "message", message.text());
    int status =
        recurse.isOn()
            ? deleteTree(client, request, key, terminal)
            : delete(request, key, terminal);
    if (status == ExitCode.OK && !recurse.isOn()) {
      if (key.endsWith("/")) {
        noteRemainingKeys(client, key, terminal);
      } else {
        KeyArgument.noteFolder(client, key, terminal);
      }
    }
    KeyArgument.noteWildcard(key, terminal);
    return status;
  }

  private int deleteGuarded(String key, Client client, Terminal terminal) {
    if (key.isEmpty()) {
      return terminal.fail("Error! -guard needs a prefix that is not empty");
    }
    SyncedPrefix keys = KeyEdits.read(client, key, "", name -> recurse.isOn() || name.isEmpty());
    if (keys.filtered() && recurse.isOn()) {
      throw KeyEdits.hiddenKeys(key, "-recurse");
    }
    if (keys.filtered() && keys.values().isEmpty()) {
      // Fails if the key is hidden, and not missing.
      KvCalls.read(KvCalls.get(client, key)).close();
    }
    if (cas.isOn()
        && keys.modifyIndexes().values().stream().anyMatch(at -> at != modifyIndex.number())) {
      return reportConflict(key, terminal);
    }
    var sender = SafetySnapshotNote.sender(allowNoUndo, failure(), key, terminal);
    long _ =
        KeyEdits.of(keys, Map.of(), Map.of())
            .guarded(guard, message.text(), sender, client, terminal);
    KeyArgument.noteWildcard(key, terminal);
    return reportSuccess(key, terminal);
  }

  /// The hint is no complete command, which without `-datacenter` might delete other keys.
  private static void noteRemainingKeys(Client client, String folder, Terminal terminal) {
    String remaining;
    try {
      long count = countKeys(client, folder);
      if (count == 0) {
        return;
      }
      remaining = count + (count == 1 ? " key remains" : " keys remain");
    } catch (ClientError _) {
      remaining = "Keys that could not be counted may remain";
    }
    terminal.hint(
        remaining
            + " under "
            + ShellWords.quote(folder)
            + ". To delete the whole folder, add -recurse before its name.");
  }

  private static long countKeys(Client client, String folder) {
    // Without -stale, which might count the key that was just deleted.
    Request names = client.request("GET", KvCalls.path(folder)).param("keys", "");
    try (Response response = KvCalls.read(names)) {
      long count = 0;
      while (response.status() != KvPair.NOT_FOUND && response.nextElement() != null) {
        count++;
      }
      return count;
    }
  }

  private String error(String key) {
    if (key.isEmpty() && !recurse.isOn()) {
      return "Error! Missing KEY argument";
    }
    if (allowNoUndo.isOn() && !recurse.isOn()) {
      return "Error! -allow-no-undo needs -recurse";
    }
    if (!cas.isOn()) {
      return modifyIndex.isSet() ? "Cannot specify -modify-index without -cas!" : "";
    }
    if (recurse.isOn()) {
      return "Cannot specify both -cas and -recurse!";
    }
    return modifyIndex.number() == 0
        ? "Cannot delete a key that does not exist. Provide a -modify-index greater than than 0."
        : "";
  }

  /// Scripts are spared the requests of the report.
  private int deleteTree(Client client, Request request, String prefix, Terminal terminal) {
    DeletionReport report = terminal.isScreen() ? DeletionReport.before(client, prefix) : null;
    var note = SafetySnapshotNote.send(request.param("recurse", ""), allowNoUndo, failure());
    int status = reportSuccess(prefix, terminal);
    if (report != null) {
      report.print(flags, terminal, note.isSaved());
    }
    note.printAfterDelete(prefix, terminal);
    return status;
  }

  private int delete(Request request, String key, Terminal terminal) {
    request.paramIf(cas.isOn(), "cas", Long.toUnsignedString(modifyIndex.number()));
    return KvCalls.write(request) ? reportSuccess(key, terminal) : reportConflict(key, terminal);
  }

  private static int reportConflict(String key, Terminal terminal) {
    terminal.error("Error! Did not delete key " + key + ": CAS failed");
    terminal.hint(Guard.CAS_HINT);
    return ExitCode.FAILED;
  }

  private int reportSuccess(String key, Terminal terminal) {
    terminal.print("Success! Deleted " + (recurse.isOn() ? "keys with prefix: " : "key: ") + key);
    return ExitCode.OK;
  }
}

package org.consulkv.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.process.CommandError;
import org.consulkv.process.ShellWords;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.jspecify.annotations.Nullable;

/// Says on standard error where the leader has saved the data that a command has destroyed, and how
/// to get them back. Scripts get it too, because their logs are read after the mistake.
public final class SafetySnapshotNote {
  private final Map<String, String> fields = new HashMap<>();

  private SafetySnapshotNote(Response response) {
    for (String field : response.header("X-Consul-Safety-Snapshot").split("&", -1)) {
      String[] parts = field.split("=", 2);
      if (parts.length == 2) {
        fields.put(parts[0], URLDecoder.decode(parts[1], UTF_8));
      }
    }
  }

  public boolean isSaved() {
    return field("status").equals("saved");
  }

  /// Declares the option without which a command refuses to destroy what it could not get back.
  public static Flag declareOverride(FlagSet flags) {
    return flags.toggle(
        "allow-no-undo", "Proceeds even if the leader cannot save a safety snapshot");
  }

  /// Sends a request that may need a safety snapshot.
  ///
  /// @param override the result of [#declareOverride]
  /// @param failure starts the message of a refusal
  public static SafetySnapshotNote send(Request request, Flag override, String failure) {
    request.paramIf(!override.isOn(), "require-undo", "");
    try (Response response = request.sendOk()) {
      return new SafetySnapshotNote(response);
    } catch (ClientError e) {
      throw e.kind() == FailureKind.NO_UNDO ? refusal(e, failure) : e;
    }
  }

  /// Returns a function that sends a sync or a rollback, and prints the note if there is one. Its
  /// caller checks the status of the response.
  ///
  /// @param prefix that of the changed keys
  public static Function<Request, Response> sender(
      Flag override, String failure, String prefix, Terminal terminal) {
    return request -> {
      request.paramIf(!override.isOn(), "require-undo", "");
      Response response = request.send();
      if (response.hasKind(FailureKind.NO_UNDO)) {
        try (response) {
          throw refusal(response.unexpected(), failure);
        }
      }
      var note = new SafetySnapshotNote(response);
      if (!note.fields.isEmpty()) {
        note.print(terminal, "", prefix);
      }
      return response;
    };
  }

  private static CommandError refusal(ClientError cause, String failure) {
    return new CommandError(
        failure
            + ": "
            + cause.text()
            + "\nTo proceed without a safety snapshot, add -allow-no-undo.");
  }

  /// Prints nothing if the delete of a folder needed no snapshot.
  public void printAfterDelete(String prefix, Terminal terminal) {
    if (prefix.isEmpty() || !fields.isEmpty()) {
      print(terminal, "", prefix);
    }
  }

  public void printAfterRestore(Terminal terminal) {
    print(terminal, " of the restored data", null);
  }

  /// @param prefix that of the deleted keys; null after a restore
  private void print(Terminal terminal, String tokenOrigin, @Nullable String prefix) {
    String server = Quoting.printable(field("server"));
    switch (field("status")) {
      case "empty" -> {}
      case "saved" -> {
        String file = ShellWords.quote(field("file"));
        terminal.error("Server " + server + " has saved the previous state, for 72 hours.");
        terminal.error(
            "To go back, run on "
                + server
                + ", as root or the agent's user (with ACLs, use a management token"
                + tokenOrigin
                + "):");
        terminal.error("  consul snapshot restore " + file);
        if (prefix != null) {
          String keys =
              prefix.isEmpty()
                  ? ""
                  : (prefix.startsWith("-") ? " -- " : " ") + ShellWords.quote(prefix);
          terminal.error("To get only the keys back, and keep all other changes, run instead:");
          terminal.error("  consul kv export -snapshot=" + file + keys + " | consul kv import -");
        }
        String earlier = Quoting.printable(field("earlier"));
        if (!earlier.isEmpty() && !earlier.equals("0")) {
          terminal.error(
              "To go back further, see the "
                  + (earlier.equals("1") ? "earlier file" : earlier + " earlier files")
                  + " in the same directory.");
        }
      }
      case "failed" ->
          terminal.error(
              "Warning: server "
                  + server
                  + " could not save a snapshot of the previous state: "
                  + Quoting.printable(field("error")));
      default ->
          terminal.error(
              "Warning: no snapshot of the previous state was reported. If the leader has just"
                  + " changed, look in safety-snapshots/ in the data directory of the former one.");
    }
  }

  private String field(String name) {
    return fields.getOrDefault(name, "");
  }
}

package org.consulkv.cli.kv;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// Reports what a recursive delete has removed, and how to restore it. It reads the names before
/// the delete, so it misses keys that are written in between. Its requests never fail the command.
///
/// Threading: confined to one thread.
final class DeletionReport {
  private static final int MAX_NAMES = 5;

  private final Client client;
  private final String prefix;

  /// The first keys and folders outside the folder that the prefix seems to name.
  private final Set<String> others = new LinkedHashSet<>();

  private long keys;
  private long otherKeys;

  /// Whether the names could be read, and none was hidden from the token.
  private boolean counted;

  /// The index before the delete; empty if there is no history.
  private String point = "";

  private DeletionReport(Client client, String prefix) {
    this.client = client.forHints();
    this.prefix = prefix;
  }

  static DeletionReport before(Client client, String prefix) {
    var report = new DeletionReport(client, prefix);
    report.count();
    report.findPoint();
    return report;
  }

  /// Without -stale, which might miss recent keys.
  private Request names() {
    return client.request("GET", KvCalls.path(prefix)).param("keys", "");
  }

  private void count() {
    try (Response response = KvCalls.read(names())) {
      KvPair.elements(response).forEachRemaining(name -> add(JsonObject.textOf(name)));
      counted = !response.isFiltered();
    } catch (ClientError _) {
      // The report says that the number is unknown.
    }
  }

  private void add(String key) {
    keys++;
    boolean namesFolder = prefix.isEmpty() || prefix.endsWith("/");
    if (!namesFolder && !key.equals(prefix) && !key.startsWith(prefix + "/")) {
      otherKeys++;
      int slash = key.indexOf('/', prefix.length());
      if (others.size() <= MAX_NAMES) {
        others.add(slash < 0 ? key : key.substring(0, slash + 1));
      }
    }
  }

  private void findPoint() {
    try {
      Request preview =
          client
              .request("GET", KvCalls.rollbackPath(prefix))
              .param("recurse", "")
              .param("at", "now");
      point = Long.toString(preview.sendOk().requiredObject().number("At"));
    } catch (ClientError _) {
      // The history is disabled, or the agent is Consul.
    }
  }

  /// @param flags those of the command, which select the cluster
  /// @param isSaved whether the leader has saved a snapshot with the keys
  void print(FlagSet flags, Terminal terminal, boolean isSaved) {
    if (counted && keys == 0) {
      terminal.error("No key had this prefix.");
      return;
    }
    terminal.error(
        counted
            ? "Deleted " + keys + (keys == 1 ? " key." : " keys.")
            : "The deleted keys could not be counted.");
    if (otherKeys > 0) {
      terminal.error(
          "Warning: that includes "
              + otherKeys
              + " outside "
              + Quoting.go(prefix + "/")
              + ": "
              + others.stream()
                  .limit(MAX_NAMES)
                  .map(Quoting::printable)
                  .collect(Collectors.joining(", "))
              + (others.size() > MAX_NAMES ? " and more" : "")
              + ". To delete only a folder, end its name with a slash.");
    }
    boolean isInHistory = isInHistory();
    if (isSaved && !isInHistory) {
      return;
    }
    terminal.hint(
        isInHistory
            ? "To undo it, "
                + KvRollback.commandLines(flags).rollback("-recurse -at=" + point, prefix)
            : "The key history does not have these keys. To restore them from a backup, pass the"
                + " output of \"consul kv export -snapshot=FILE PREFIX\" to \"consul kv"
                + " import\".");
  }

  /// A delete that exceeds the size of the history is not recorded.
  private boolean isInHistory() {
    if (point.isEmpty()) {
      return false;
    }
    try (Response past = names().param("limit", "1").param("at", point).send()) {
      return past.status() != 410;
    } catch (ClientError _) {
      return true; // The rollback reports it if that is wrong.
    }
  }
}

package org.consulkv.cli.kv;

import java.util.function.Predicate;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// Finds the change that `kv diff` and `kv rollback` mean if they are given no point.
final class LastChange {
  private LastChange() {}

  /// Returns the index of the last change of a key, or of any key with the prefix.
  static long index(Client client, String key, boolean recurse) {
    Request request = KvCalls.history(client, key).param("limit", "1");
    request.paramIf(recurse, "recurse", "");
    return newest(request, _ -> true, key, recurse);
  }

  /// Returns the index of the last change of a selected key among the recent ones of a folder.
  ///
  /// @param selected tests a name without the prefix
  static long index(Client client, String folder, Predicate<String> selected) {
    Request request = KvCalls.history(client, folder).param("recurse", "");
    return newest(request, key -> selected.test(key.substring(folder.length())), folder, true);
  }

  private static long newest(
      Request request, Predicate<String> selected, String key, boolean recurse) {
    try (Response response = KvCalls.read(request)) {
      for (var versions = KvPair.elements(response); versions.hasNext(); ) {
        // A version without a time is older than the history.
        if (versions.next() instanceof JsonObject version
            && !version.text("Time").isEmpty()
            && selected.test(version.text("Key"))) {
          return version.number("Index");
        }
      }
    }
    throw new CommandError(
        "Error! The history has no change of "
            + Quoting.go(key)
            + "\nCheck the name with \"consul kv ls\""
            + (recurse ? "." : ", or add -recurse for a folder."));
  }
}

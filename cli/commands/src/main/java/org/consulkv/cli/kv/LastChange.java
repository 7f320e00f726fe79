package org.consulkv.cli.kv;

import java.util.function.Predicate;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// Finds the change that `kv diff` and `kv rollback` mean if they are given no point.
final class LastChange {
  private LastChange() {}

  /// Returns the index of the last change of a key, or of any key with the prefix.
  static long index(Client client, String key, boolean recurse) {
    Request request = client.get("/v1/kv-history/" + PercentEncoding.key(key)).param("limit", "1");
    request.paramIf(recurse, "recurse", "");
    try (Response response = KvCalls.read(request)) {
      // A version without a time is older than the history.
      if (response.status() != KvPair.NOT_FOUND
          && response.nextElement() instanceof JsonObject version
          && !version.text("Time").isEmpty()) {
        return version.number("Index");
      }
    }
    throw noChange(key, recurse);
  }

  /// Returns the index of the last change of a selected key among the recent ones of a folder.
  ///
  /// @param selected tests a name without the prefix
  static long index(Client client, String folder, Predicate<String> selected) {
    Request request =
        client.get("/v1/kv-history/" + PercentEncoding.key(folder)).param("recurse", "");
    try (Response response = KvCalls.read(request)) {
      for (var versions = KvPair.elements(response); versions.hasNext(); ) {
        if (versions.next() instanceof JsonObject version
            && !version.text("Time").isEmpty()
            && selected.test(version.text("Key").substring(folder.length()))) {
          return version.number("Index");
        }
      }
    }
    throw noChange(folder, true);
  }

  private static CommandError noChange(String key, boolean recurse) {
    return new CommandError(
        "Error! The history has no change of "
            + Quoting.go(key)
            + "\nCheck the name with \"consul kv ls\""
            + (recurse ? "." : ", or add -recurse for a folder."));
  }
}

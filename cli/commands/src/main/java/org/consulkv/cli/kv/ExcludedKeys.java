package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;

/// Finds out whether `-exclude` explains why a list of keys was filtered.
final class ExcludedKeys {
  private static final int FORBIDDEN = 403;

  private ExcludedKeys() {}

  /// Whether a pattern is the path of a subfolder that the token may not read in full. Servers do
  /// not say which keys they hide, so others may be hidden too.
  static boolean areHidden(Client client, String prefix, List<String> patterns) {
    return patterns.stream()
        .map(pattern -> prefix + pattern.replaceAll("^\\.?/|/\\**$", "") + "/")
        .anyMatch(folder -> isHidden(client, folder));
  }

  private static boolean isHidden(Client client, String folder) {
    Request names = KvCalls.keys(client, folder).param("limit", "1");
    try (Response response = names.sendExpecting(200, FORBIDDEN, 404)) {
      return response.status() == FORBIDDEN || response.isFiltered();
    }
  }
}

package org.consulkv.cli.kv;

import java.util.Map;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Terminal;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.api.SessionCalls;
import org.jspecify.annotations.Nullable;

/// Finds the keys of an export that end with their session, which an import would make permanent.
/// It lists the sessions at the first locked key, so that other exports need no request.
///
/// Threading: confined to one thread.
final class EphemeralKeys {
  private final Client client;
  private final Terminal terminal;
  private @Nullable Map<String, Boolean> deletesKeys;

  EphemeralKeys(Client client, Terminal terminal) {
    this.client = client;
    this.terminal = terminal;
  }

  /// False if the session is unknown, because an export must not lose an ordinary key.
  boolean includes(KvPair pair) {
    if (pair.session().isEmpty()) {
      return false;
    }
    if (deletesKeys == null) {
      deletesKeys = SessionCalls.deleteKeys(client);
    }
    if (!deletesKeys.containsKey(pair.session())) {
      terminal.hint(
          "Some keys are locked by sessions that have ended, or need session:read. Their copies"
              + " are permanent, even if their sessions have Behavior=delete.");
    }
    return deletesKeys.getOrDefault(pair.session(), false);
  }
}

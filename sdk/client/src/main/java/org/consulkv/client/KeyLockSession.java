package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;

/// Holds a lock with one holder: the session locks the key.
final class KeyLockSession extends LockSession {
  /// The flags by which `consul lock` and Consul's Go client recognize a lock.
  private static final String FLAGS = "?flags=3304740253564472344";

  private final String key;

  KeyLockSession(Agents transport, String key, Locks.Settings settings) {
    super(transport, Kv.path(key), "release", settings);
    this.key = key;
  }

  @Override
  String key() {
    return key;
  }

  @Override
  Attempt attempt() {
    put(transport, "&details&acquire=");
    Agents.Response response = transport.get(target + "?consistent&details");
    long fence = holds(response) ? response.list(KeyLockSession::fence).get(0) : 0;
    return new Attempt(fence, response.index(), holder(response).isEmpty());
  }

  @Override
  boolean holds(Agents.Response response) {
    return holder(response).equals(Optional.of(id()));
  }

  @Override
  void release() {
    put(transport.vital(), "&release=");
  }

  private void put(Agents agents, String action) {
    agents.put(target + FLAGS + action + id(), settings.value().getBytes(UTF_8)).requireOk();
  }

  private static Optional<String> holder(Agents.Response response) {
    return Kv.entry(response).flatMap(KvEntry::session);
  }

  /// Consul stores no fencing number. Any index at which this session held the lock has the same
  /// order.
  private static long fence(Json entry) {
    long stored = entry.get("Fence").number();
    return stored > 0 ? stored : entry.get("ModifyIndex").number();
  }
}

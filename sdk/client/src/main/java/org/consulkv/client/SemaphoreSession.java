package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Holds one permit of a semaphore, with the keys of `consul lock -n`.
///
/// Each contender locks a key that is named after its session. The key `.lock` has the limit and
/// the sessions that hold a permit, and is changed only by compare-and-set. A holder whose own key
/// is no longer locked has lost its session, but may not have stopped yet. A contender removes it
/// from the list only after it could lock that key, which the servers refuse during the lock delay.
///
/// Threading: as [LockSession].
final class SemaphoreSession extends LockSession {
  /// The flags by which `consul lock` and Consul's Go client recognize a semaphore.
  private static final long FLAGS = 0xe0f69a2baa414de0L;

  private final Kv kv;
  private final String folder;
  private final String listKey;
  private final int limit;
  private volatile boolean contending;

  /// @param holders a copy that the caller may change
  /// @param modifyIndex that of the list; 0 if there is none
  private record State(
      Set<String> holders, long limit, long modifyIndex, Map<String, KvEntry> entries) {}

  SemaphoreSession(Reads reads, String prefix, int limit, Locks.Settings settings) {
    super(reads.transport(), Kv.prefixPath(folder(prefix)) + "?recurse", "delete", settings);
    this.kv = new Kv(reads);
    this.folder = folder(prefix);
    this.listKey = folder + ".lock";
    this.limit = limit;
  }

  private static String folder(String prefix) {
    return Agents.requireText("the prefix", prefix).endsWith("/") ? prefix : prefix + "/";
  }

  @Override
  String key() {
    return folder + id();
  }

  /// Starts again only if another contender has changed the list meanwhile.
  @Override
  Attempt attempt() {
    while (true) {
      Agents.Response response = read();
      State state = parse(response);
      if (state.limit() != limit && state.holders().stream().anyMatch(it -> isAlive(state, it))) {
        throw new IllegalStateException(
            "the semaphore "
                + folder
                + " has "
                + state.limit()
                + " permits, not "
                + limit
                + ": use the same number, or wait until it has no holders");
      }
      contending = true;
      if (!isAlive(state, id()) && !lock(key())) {
        return new Attempt(0, response.index(), true);
      }
      state.holders().remove(id()); // left by an attempt whose response was lost
      state.holders().removeIf(holder -> !isAlive(state, holder) && hasDelayEnded(holder));
      boolean awaitsOtherLimit = state.limit() != limit && !state.holders().isEmpty();
      if (awaitsOtherLimit || state.holders().size() >= limit) {
        boolean delayed = !state.holders().stream().allMatch(holder -> isAlive(state, holder));
        return new Attempt(0, response.index(), delayed);
      }
      state.holders().add(id());
      TxnResult written = write(state, limit);
      if (written.succeeded()) {
        long fence = written.entries().get(written.entries().size() - 1).modifyIndex();
        return new Attempt(fence, fence, false);
      }
    }
  }

  @Override
  boolean holds(Agents.Response response) {
    State state = parse(response);
    return state.holders().contains(id()) && isAlive(state, id());
  }

  @Override
  void release() {
    if (contending) {
      State state = parse(read());
      while (state.holders().remove(id()) && !write(state, state.limit()).succeeded()) {
        state = parse(read());
      }
      kv.delete(key());
    }
  }

  private boolean hasDelayEnded(String former) {
    boolean locked = lock(folder + former);
    if (locked) {
      kv.delete(folder + former);
    }
    return locked;
  }

  private boolean lock(String key) {
    String query = "?flags=" + Long.toUnsignedString(FLAGS) + "&acquire=" + id();
    return transport.put(Kv.path(key) + query, settings.value().getBytes(UTF_8)).json().isTrue();
  }

  private boolean isAlive(State state, String session) {
    return Optional.ofNullable(state.entries().get(folder + session))
        .flatMap(KvEntry::session)
        .equals(Optional.of(session));
  }

  private Agents.Response read() {
    return transport.get(Consistency.CONSISTENT.apply(target));
  }

  private State parse(Agents.Response response) {
    Map<String, KvEntry> entries = new HashMap<>();
    response.list(KvEntry::new).forEach(entry -> entries.put(entry.key(), entry));
    KvEntry list = entries.get(listKey);
    if (list == null) {
      return new State(new TreeSet<>(), limit, 0, entries);
    }
    if (list.flags() != FLAGS) {
      throw new IllegalStateException(listKey + " is not a semaphore: use another prefix");
    }
    Json content = Json.parse(list.bytes());
    Set<String> holders = new TreeSet<>(content.get("Holders").names());
    return new State(holders, content.get("Limit").number(), list.modifyIndex(), entries);
  }

  /// Deletes a list without holders, so that the next contender can choose another limit.
  private TxnResult write(State state, long permits) {
    Map<String, Boolean> holders = new HashMap<>();
    state.holders().forEach(holder -> holders.put(holder, true));
    byte[] content = Json.write(Map.of("Limit", permits, "Holders", holders));
    TxnResult result =
        kv.transaction(
            List.of(
                state.modifyIndex() == 0
                    ? KvOperation.checkAbsent(listKey)
                    : KvOperation.checkIndex(listKey, state.modifyIndex()),
                holders.isEmpty()
                    ? KvOperation.delete(listKey)
                    : KvOperation.put(listKey, content).withFlags(FLAGS)));
    // Only the first operation fails because of another contender.
    for (TxnResult.Failure failure : result.failures()) {
      if (failure.operation() > 0) {
        throw new ConsulException(
            ConsulException.Kind.REFUSED,
            "cannot write " + listKey + ": " + failure.message(),
            null);
      }
    }
    return result;
  }
}

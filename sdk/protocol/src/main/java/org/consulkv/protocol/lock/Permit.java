package org.consulkv.protocol.lock;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.protocol.json.JsonWriter;

/// One permit of a semaphore, which is a lock with several holders.
///
/// Each contender locks a key that is named after its session. The key `.lock` has the limit and
/// the sessions that hold a permit, and is changed only by compare-and-set. A holder whose own key
/// is no longer locked has lost its session, but may not have stopped yet. A contender removes it
/// from the list only after it could lock that key, which the servers refuse during the lock delay.
///
/// Threading: as [Contender].
///
/// @see "Consul's guide to distributed semaphores"
public final class Permit extends Contender {
  /// The flags by which Consul's clients recognize a semaphore: 0xe0f69a2baa414de0.
  private static final long FLAGS = Long.parseUnsignedLong("16210313421097356768");

  private final String folder;
  private final String listKey;
  private final long limit;
  private volatile boolean contending;

  /// @param sessions a copy that the caller may change
  /// @param modifyIndex that of the list; 0 if there is none
  private record Holders(Set<String> sessions, long limit, long modifyIndex) {}

  public Permit(
      LockRequests calls, LockRequests vital, LockSettings settings, String prefix, long limit) {
    super(calls, vital, settings, new LockSession(calls, vital, settings.ordinary(), "delete"));
    this.folder = prefix.endsWith("/") ? prefix : prefix + "/";
    this.listKey = folder + ".lock";
    this.limit = limit;
  }

  @Override
  public String key() {
    return folder + session().id();
  }

  /// Starts again only if another contender has changed the list meanwhile.
  @Override
  public Attempt attempt(Duration unused) {
    String id = session().id();
    while (true) {
      LockRequests.Keys keys = read(calls, query(calls));
      Holders holders = parse(keys);
      Set<String> sessions = holders.sessions();
      if (holders.limit() != limit && (settings.isStrict() || countAlive(keys, sessions) > 0)) {
        throw limitConflict(holders.limit());
      }
      contending = true;
      if (!isAlive(keys, id) && !lock(key())) {
        return Attempt.DELAYED;
      }
      sessions.remove(id); // left by an attempt whose response was lost
      sessions.removeIf(holder -> !isAlive(keys, holder) && hasDelayEnded(holder));
      if (sessions.size() >= limit || (holders.limit() != limit && !sessions.isEmpty())) {
        return countAlive(keys, sessions) == sessions.size() ? Attempt.TAKEN : Attempt.DELAYED;
      }
      sessions.add(id);
      Optional<Long> fence = enter(holders);
      if (fence.isPresent()) {
        return new Attempt(Outcome.HELD, fence.get());
      }
    }
  }

  /// Writes the list with this contender, and returns its fencing number; empty after a conflict.
  private Optional<Long> enter(Holders holders) {
    var own = new LockRequests.Held(key(), session().id(), settings.value());
    return calls
        .replaceAndRelock(listKey, holders.modifyIndex(), FLAGS, encode(holders, limit), own)
        .map(KvPair::token);
  }

  private LockConflict limitConflict(long stored) {
    return new LockConflict(
        "the semaphore "
            + folder
            + (" has " + stored + " permits, not " + limit)
            + ": use the same number, or wait until it has no holders",
        "semaphore limit conflict (lock: " + stored + ", local: " + limit + ")");
  }

  private boolean hasDelayEnded(String former) {
    boolean locked = lock(folder + former);
    if (locked) {
      calls.write(calls.delete(folder + former));
    }
    return locked;
  }

  private boolean lock(String key) {
    return calls.write(calls.put(key, FLAGS, settings.value()).param("acquire", session().id()));
  }

  private boolean isAlive(LockRequests.Keys keys, String session) {
    return keys.of(folder + session).session().equals(session);
  }

  private long countAlive(LockRequests.Keys keys, Set<String> sessions) {
    return sessions.stream().filter(session -> isAlive(keys, session)).count();
  }

  /// Clients write a map from session ids to `true`; Consul's guide shows a list.
  private Holders parse(LockRequests.Keys keys) {
    KvPair list = keys.of(listKey);
    if (list.modifyIndex() == 0) {
      return new Holders(new LinkedHashSet<>(), limit, 0);
    } else if (list.flags() != FLAGS) {
      throw new LockConflict(
          listKey + " is not a semaphore: use another prefix",
          "Existing key does not match semaphore use");
    }
    JsonObject content = decode(list);
    Set<String> sessions = new LinkedHashSet<>(content.object("Holders").names());
    content.list("Holders").forEach(holder -> sessions.add(JsonObject.textOf(holder)));
    return new Holders(sessions, content.number("Limit"), list.modifyIndex());
  }

  private static JsonObject decode(KvPair list) {
    try {
      if (JsonReader.read(list.value()) instanceof JsonObject content) {
        return content;
      }
    } catch (JsonError | IllegalArgumentException _) {
      // The error below says all that is useful.
    }
    throw new ClientError("the semaphore's list of holders is invalid");
  }

  /// Deletes a list without holders, so that the next contender can choose another limit.
  private boolean write(LockRequests through, Holders holders, long permits) {
    String value = holders.sessions().isEmpty() ? "" : encode(holders, permits);
    return through.replace(listKey, holders.modifyIndex(), FLAGS, value);
  }

  private static String encode(Holders holders, long permits) {
    JsonObject sessions = new JsonObject();
    holders.sessions().forEach(holder -> sessions.put(holder, true));
    return JsonWriter.compact(new JsonObject().put("Limit", permits).put("Holders", sessions));
  }

  @Override
  Request query(LockRequests through) {
    return through.get(folder).param("recurse", "");
  }

  @Override
  boolean holds(LockRequests.Keys keys) {
    return parse(keys).sessions().contains(session().id()) && isAlive(keys, session().id());
  }

  @Override
  public boolean holdsKey() {
    return holds(vital.readHeld(key(), session().id(), listKey));
  }

  @Override
  void unlock() {
    if (contending) {
      Holders holders;
      do {
        holders = parse(vital.read(query(vital)));
      } while (holders.sessions().remove(session().id())
          && !write(vital, holders, holders.limit()));
      vital.write(vital.delete(key()));
    }
  }

  @Override
  public boolean cleanUp() {
    Holders holders = parse(calls.read(query(calls)));
    return holders.modifyIndex() == 0
        || (holders.sessions().isEmpty() && write(calls, holders, limit));
  }
}

package org.consulkv.protocol.lock;

import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.Request;

/// A key that one session can hold at a time.
///
/// Threading: as [Contender].
public final class Mutex extends Contender {
  /// The flags by which Consul's clients recognize a lock: 0x2ddccbc058a50c18.
  private static final long FLAGS = 3304740253564472344L;

  private final String key;

  public Mutex(LockRequests calls, LockRequests vital, LockSettings settings, String key) {
    super(calls, vital, settings, "release");
    this.key = key;
  }

  @Override
  public String key() {
    return key;
  }

  @Override
  public Attempt attempt() {
    Request acquire = calls.put(key, FLAGS, settings.value()).param("acquire", session().id());
    if (!settings.isStrict()) {
      calls.write(acquire.param("details", ""));
      return inspect(query(calls).param("details", ""));
    }
    Attempt before = inspect(query(calls));
    if (before.outcome() != Outcome.DELAYED) {
      return before;
    }
    return calls.write(acquire) ? new Attempt(Outcome.HELD, 0) : before;
  }

  private Attempt inspect(Request request) {
    KvPair pair = lock(read(calls, request));
    if (pair.session().equals(session().id())) {
      return new Attempt(Outcome.HELD, pair.token());
    }
    return pair.session().isEmpty() ? Attempt.DELAYED : Attempt.TAKEN;
  }

  private KvPair lock(LockRequests.Keys keys) {
    KvPair pair = only(keys);
    if (settings.isStrict() && pair.modifyIndex() != 0 && pair.flags() != FLAGS) {
      throw new LockConflict(
          key + " is not a lock: use another key", "Existing key does not match lock use");
    }
    return pair;
  }

  private static KvPair only(LockRequests.Keys keys) {
    return keys.pairs().isEmpty() ? LockRequests.ABSENT : keys.pairs().get(0);
  }

  @Override
  Request query(LockRequests through) {
    return through.get(key);
  }

  @Override
  boolean holds(LockRequests.Keys keys) {
    return lock(keys).session().equals(session().id());
  }

  @Override
  public boolean holdsKey() {
    return only(vital.readHeld(key, session().id())).session().equals(session().id());
  }

  @Override
  void unlock() {
    vital.write(vital.put(key, FLAGS, settings.value()).param("release", session().id()));
  }

  @Override
  public boolean cleanUp() {
    KvPair pair = lock(calls.read(query(calls)));
    return pair.modifyIndex() == 0
        || (pair.session().isEmpty()
            && calls.write(
                calls.delete(key).param("cas", Long.toUnsignedString(pair.modifyIndex()))));
  }
}

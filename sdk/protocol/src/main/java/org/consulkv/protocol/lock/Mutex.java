package org.consulkv.protocol.lock;

import java.time.Duration;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;

/// A key that one session can hold at a time. A fair session waits in the servers' queue. Any other
/// tries whenever it has seen the key free, as Consul's clients do.
///
/// Threading: as [Contender].
public final class Mutex extends Contender {
  /// The flags by which Consul's clients recognize a lock: 0x2ddccbc058a50c18.
  private static final long FLAGS = 3304740253564472344L;

  private final String key;

  public Mutex(LockRequests calls, LockRequests vital, LockSettings settings, String key) {
    this(calls, vital, settings, key, new SpareSessions(calls.clock()));
  }

  public Mutex(
      LockRequests calls,
      LockRequests vital,
      LockSettings settings,
      String key,
      SpareSessions spares) {
    super(
        calls,
        vital,
        settings,
        spares
            .take(settings, vital.transport().token())
            .orElseGet(() -> new LockSession(calls, vital, settings, "release")));
    this.key = key;
  }

  @Override
  public String key() {
    return key;
  }

  @Override
  public Attempt attempt(Duration limit) {
    String holder = settings.isStrict() ? lock(read(calls, query(calls))).session() : "";
    if (session().isFair()) {
      return queue(limit);
    } else if (!holder.isEmpty() && !holder.equals(session().id())) {
      return Attempt.TAKEN;
    }
    // A key that is free after a refusal has either a lock delay, or had a holder for a moment.
    Attempt first = send(acquisition().param("details", ""));
    return first.outcome() == Outcome.DELAYED ? send(acquisition().param("details", "")) : first;
  }

  private Attempt queue(Duration limit) {
    Lease lease = session().lease();
    Duration untilDue = lease.untilDue(calls.clock().nanos());
    Duration least = Duration.ofNanos(lease.interval().toNanos() / 10); // if renewals fail
    Duration wait = Durations.min(limit, untilDue.compareTo(least) < 0 ? least : untilDue);
    Request request = acquisition().param("queue", "").repeatable();
    Attempt attempt =
        send(wait.isPositive() ? request.blocking(BlockingQuery.inQueue(wait)) : request);
    // A grant that has outlasted the lease is asked for again, after the next renewal.
    return attempt.isHeld() && !isHeld() ? Attempt.QUEUED : attempt;
  }

  private Request acquisition() {
    return calls.put(key, FLAGS, settings.value()).param("acquire", session().id());
  }

  /// Consul's agents answer without either header.
  private Attempt send(Request acquisition) {
    try (Response response = calls.sender().send(acquisition, 200)) {
      String fence = response.header("X-Consul-Fence");
      if (!fence.isEmpty()) {
        return new Attempt(Outcome.HELD, Long.parseLong(fence));
      } else if (LockRequests.isFair(response)) {
        return Attempt.QUEUED;
      }
    }
    return inspect();
  }

  private Attempt inspect() {
    KvPair pair = lock(read(calls, query(calls).param("details", "")));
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
    return session().isFair()
        ? session().renew()
        : only(vital.readHeld(key, session().id())).session().equals(session().id());
  }

  @Override
  void unlock() {
    if (!session().isFair()) {
      vital.write(vital.put(key, FLAGS, settings.value()).param("release", session().id()));
    }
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

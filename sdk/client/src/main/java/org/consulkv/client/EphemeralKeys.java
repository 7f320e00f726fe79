package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.SessionCalls;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.lock.Lease;
import org.consulkv.protocol.retry.Retries;

/// The owner of keys that end with it, such as the entries in a list of living workers. It renews
/// one session for all its keys. The servers delete them when you close it, or twice the TTL after
/// its last renewal if the process has crashed.
///
/// The owner is lost if no renewal succeeds for one TTL, or if somebody destroys its session. That
/// is final: close it, create another, and write the keys again. It does not watch its keys, which
/// others can still change or delete.
///
/// ```java
/// try (EphemeralKeys mine = consul.kv().ephemeral(Duration.ofSeconds(10))) {
///   if (mine.put("workers/alice", "10.0.0.7:8080")) {
///     mine.ended().get();
///     System.out.println("no longer listed as a worker");
///   }
/// }
/// ```
///
/// Threading: thread-safe; the lease is guarded by this object's lock.
public final class EphemeralKeys implements AutoCloseable {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);

  /// The longest pause between failed renewals, and for how long a failed close is repeated.
  private static final Duration RETRIES = Duration.ofSeconds(1);

  private final Kv kv;
  private final Agents agents;
  private final ClientClock clock;
  private final String session;
  private final CompletableFuture<EphemeralKeys> ended = new CompletableFuture<>();
  private final Background.Task renewals;
  private Lease lease;

  EphemeralKeys(Kv kv, Agents agents, Background background, Duration ttl) {
    this.kv = kv;
    this.agents = agents;
    clock = agents.clock();
    Duration interval = Duration.ofNanos(TimeUnit.NANOSECONDS.convert(ttl) / 3);
    lease = Lease.closed(ttl, interval).confirmed(clock.nanos());
    session = createSession(agents, ttl);
    renewals =
        background.newTask(
            Thread.ofPlatform().daemon(), "ephemeral-keys", this::renewUntilEnd, this::destroy);
    renewals.start();
  }

  /// The session has no checks, because a failed node would end it while the owner still trusts it.
  /// If the response is lost, the session holds nothing and expires.
  private static String createSession(Agents agents, Duration ttl) {
    JsonObject settings =
        new JsonObject()
            .put("Name", SessionName.OF_PROCESS)
            .put("TTL", Durations.format(ttl))
            .put("LockDelay", "0s")
            .put("Behavior", "delete")
            .put("NodeChecks", List.of());
    return Answer.to(SessionCalls.create(agents, settings))
        .object(created -> Arguments.requireText("the session's ID", created.text("ID")));
  }

  /// Writes text to a key that ends with this owner. It takes over an existing key without an
  /// owner.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @return false if another owner or a lock holds the key; nothing is changed then
  /// @throws ConsulException if the write fails. It is safe to repeat
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if this owner is lost or closed
  public boolean put(String key, String value) {
    return put(key, value.getBytes(UTF_8));
  }

  /// Like [#put(String, String)], for bytes.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @return false if another owner or a lock holds the key; nothing is changed then
  /// @throws ConsulException if the write fails. It is safe to repeat
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if this owner is lost or closed
  public boolean put(String key, byte[] value) {
    requireAlive();
    try {
      return kv.write(KvCalls.put(agents, Kv.validKey(key), value, 0).param("acquire", session))
          .isTrue();
    } catch (ConsulException e) {
      if (e.error().isInvalid()) {
        renewals.wake(); // the session may have been destroyed
      }
      throw e;
    }
  }

  /// Deletes a key if it belongs to this owner.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @return false if the key is missing, or does not belong to this owner
  /// @throws ConsulException if the write fails. It is safe to repeat
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if this owner is lost or closed
  public boolean delete(String key) {
    requireAlive();
    return kv.transaction(
            KvOperation.checkSession(Kv.validKey(key), session), KvOperation.delete(key))
        .succeeded();
  }

  /// False once this owner is closed or known to be lost. This sends no request.
  public synchronized boolean isAlive() {
    return lease.isTrusted(clock.nanos());
  }

  /// Returns a future that completes when this owner is lost, or just before closing deletes its
  /// keys. In an outage, that is one TTL after the last renewal, and so before the servers delete
  /// them. A destroyed session is noticed by the next renewal, within a third of the TTL. Dependent
  /// actions delay the deletion, so they should not block.
  public CompletableFuture<EphemeralKeys> ended() {
    return ended.copy();
  }

  /// Deletes all keys of this owner; also call it after a loss. You may call it repeatedly.
  ///
  /// Blocks for up to the client's timeout and a second. In an outage it notifies the error
  /// handler, and the keys expire.
  @Override
  public void close() {
    renewals.close();
  }

  private void requireAlive() {
    if (!isAlive()) {
      throw new IllegalStateException(
          "the owner of these ephemeral keys is lost or closed; create another");
    }
  }

  private synchronized Lease lease() {
    return lease;
  }

  /// A late confirmation does not revive an owner that has reported its loss.
  private synchronized void confirm(long sentNanos) {
    if (isAlive()) {
      lease = lease.confirmed(sentNanos);
    }
  }

  private void end() {
    synchronized (this) {
      lease = lease.close();
    }
    ended.complete(this);
  }

  /// No pause and no request lasts beyond the lease, so that a loss is reported in time.
  private void renewUntilEnd(Background.Task task) {
    var backoff = new Retries.Backoff(clock, FIRST_PAUSE, RETRIES);
    try {
      task.pause(lease().untilDue(clock.nanos()));
      while (task.isRunning() && isAlive()) {
        try {
          if (!renew()) {
            return;
          }
          backoff.reset();
          task.pause(lease().untilDue(clock.nanos()));
        } catch (ClientError e) {
          if (backoff.record(e)) {
            task.failed(ConsulException.of(e).explained("cannot renew the ephemeral keys"));
          }
          task.pause(withinLease(backoff.next(e)));
        }
      }
    } catch (Throwable e) {
      task.failed(e); // before the task is finished, which would hide it
    } finally {
      task.finish();
      end();
    }
  }

  /// @return false if the session no longer exists
  private boolean renew() {
    long sentNanos = clock.nanos();
    // Leaves time for another attempt if the connection hangs.
    Duration limit = withinLease(Durations.min(agents.timeout(), lease().interval()));
    try (var response =
        SessionCalls.renew(agents.vital().withTimeout(limit), session).sendExpecting(200, 404)) {
      if (response.status() == 404) {
        return false;
      }
      confirm(sentNanos);
      return true;
    }
  }

  private Duration withinLease(Duration time) {
    return Durations.min(time, lease().remaining(clock.nanos()));
  }

  private void destroy() {
    end();
    Agents vital = agents.vital();
    try {
      Retries.during(vital, RETRIES, SessionCalls.destroy(vital, session).repeatable()::sendOk)
          .close();
    } catch (ClientError e) {
      throw ConsulException.of(e).explained("cannot delete the ephemeral keys, which will expire");
    }
  }
}

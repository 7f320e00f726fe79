package org.consulkv.protocol.lock;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.protocol.api.SessionCalls;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.retry.Retries;

/// The session of a contender, and the driver of its [Lease].
///
/// It asks to be self-fencing if its settings have a stop time. Servers that grant that also have
/// the queue, so the session is then _fair_. Others ignore the request, and apply a lock delay.
///
/// Threading: one thread at a time creates and renews it; any thread may read or destroy it.
public final class LockSession {
  /// Leaves time for further attempts if the connection of a renewal hangs.
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration RETRY = Duration.ofSeconds(1);

  /// Leaves time for further renewals, whatever `Retry-After` says.
  private static final Duration MAX_RETRY = Duration.ofSeconds(3);

  private final LockRequests calls;
  private final LockRequests vital;
  private final LockSettings settings;
  private final String behavior;
  private final CompletableFuture<Void> destroyed = new CompletableFuture<>();
  private volatile String id = "";
  private volatile boolean isFair;
  private volatile Lease lease;

  /// @param behavior what the end of the session does to its keys: `release` or `delete`
  LockSession(LockRequests calls, LockRequests vital, LockSettings settings, String behavior) {
    this.calls = calls;
    this.vital = vital;
    this.settings = settings.ofSession();
    this.behavior = behavior;
    lease = Lease.closed(settings.ttl(), Duration.ofNanos(NANOSECONDS.convert(settings.ttl()) / 3));
  }

  /// Empty until it is created.
  public String id() {
    return id;
  }

  public boolean isFair() {
    return isFair;
  }

  boolean hasSettings(LockSettings other) {
    return settings.equals(other.ofSession());
  }

  String token() {
    return vital.transport().token();
  }

  boolean isFresh() {
    return lease.state(vital.clock().nanos()) == Lease.State.FRESH;
  }

  Lease lease() {
    return lease;
  }

  void distrust() {
    lease = lease.close();
  }

  /// Renews the session, or creates one if there is none. If that response is lost, the new session
  /// holds nothing and expires.
  public void open() {
    if (!id.isEmpty() && ((isFair && isFresh()) || renew())) {
      return;
    }
    create(settings);
    Duration applied = settings.isDelaySet() ? settings.lockDelay() : LockSettings.DEFAULT_DELAY;
    if (!isFair && !applied.equals(settings.ordinary().lockDelay())) {
      vital.write(SessionCalls.destroy(vital.transport(), id));
      create(settings.ordinary());
    }
  }

  private void create(LockSettings wanted) {
    JsonObject body =
        new JsonObject()
            .put("Name", settings.name())
            .put("TTL", format(settings.ttl()))
            .put("Behavior", behavior);
    if (wanted.isDelaySet()) {
      body.put("LockDelay", format(wanted.lockDelay()));
    }
    Duration stopTime = wanted.stopTime();
    if (stopTime != null) {
      body.put("StopTime", format(stopTime));
    }
    body.putIfGiven("Node", settings.node());
    if (settings.nodeChecks() != null) {
      body.put("NodeChecks", settings.nodeChecks());
    }
    long sentNanos = calls.clock().nanos();
    Response response = calls.sender().send(SessionCalls.create(calls.transport(), body), 200);
    String created = response.object().text("ID");
    if (created.isEmpty()) {
      throw new ClientError("the agent returned no session ID");
    }
    begin(created, LockRequests.isFair(response), sentNanos);
  }

  private void begin(String created, boolean fair, long sentNanos) {
    isFair = fair;
    id = created;
    lease = lease.confirmed(sentNanos);
  }

  /// @return false if the session no longer exists, or is fair and has lost its lock
  boolean renew() {
    return renew(vital);
  }

  /// @return false if the session no longer exists
  boolean renew(Duration timeout) {
    return renew(vital.withTimeout(timeout));
  }

  private boolean renew(LockRequests through) {
    long sentNanos = through.clock().nanos();
    Request request = SessionCalls.renew(through.transport(), id).waitingAtMost(Duration.ZERO);
    try (Response response = through.sender().send(request, 200, 404)) {
      boolean exists = response.status() == 200;
      lease = exists ? lease.confirmed(sentNanos) : lease.close();
      return exists;
    }
  }

  /// Renews the session until it ends, and retries without a limit. This is for a holder that
  /// decides by reads how long it trusts its lock.
  ///
  /// @return true if the session was lost, and false if it was destroyed
  public boolean renewUntilEnd() throws InterruptedException {
    ClientClock clock = vital.clock();
    Duration pause = lease.untilDue(clock.nanos());
    while (!clock.await(destroyed, pause)) {
      try {
        if (!renew(RENEWAL_TIMEOUT)) {
          return !destroyed.isDone();
        }
        pause = lease.untilDue(clock.nanos());
      } catch (ClientError e) {
        pause = Durations.min(Retries.pauseAfter(clock, RETRY, e), MAX_RETRY);
      }
    }
    return false;
  }

  /// Frees the session's locks: at once if it is fair, so their holder must have stopped, and
  /// otherwise after their lock delay.
  public void destroy() {
    var _ = destroy(false);
  }

  /// @param wantsSuccessor whether to ask for a new session with the same settings
  Optional<LockSession> destroy(boolean wantsSuccessor) {
    destroyed.complete(null);
    long sentNanos = vital.clock().nanos();
    Request request =
        SessionCalls.destroy(vital.transport(), id)
            .paramIf(isFair, "stopped", "")
            .paramIf(isFair && wantsSuccessor, "replace", "");
    try (Response response = vital.sender().send(request, 200)) {
      String next = response.header("X-Consul-Next-Session");
      if (next.isEmpty()) {
        return Optional.empty();
      }
      var successor = new LockSession(calls, vital, settings, behavior);
      successor.begin(next, true, sentNanos);
      return Optional.of(successor);
    }
  }

  /// Rounds up to milliseconds, because the API reads zero as "not set".
  private static String format(Duration time) {
    return time.getNano() == 0 ? time.getSeconds() + "s" : Durations.format(time);
  }
}

package org.consulkv.cli.lock;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.retry.RetryDelay;

/// A session that its own thread renews until it is closed.
///
/// Threading: thread-safe.
final class LockSession implements AutoCloseable {
  /// Half of the shortest TTL.
  private static final Duration RENEWAL = Duration.ofMillis(7500);

  private static final Duration RETRY = Duration.ofSeconds(1);

  /// Leaves time for further renewals, whatever `Retry-After` says.
  private static final Duration MAX_RETRY = Duration.ofSeconds(3);

  private final LockRequests kv;
  private final String id;
  private final Runnable lost;
  private final CountDownLatch closed = new CountDownLatch(1);

  private LockSession(LockRequests kv, String id, Runnable lost) {
    this.kv = kv;
    this.id = id;
    this.lost = lost;
  }

  /// @param lockDelay at least 15 s. It is also the TTL, so that the session outlasts the [Lease]
  /// @param behavior what happens to the session's keys when it ends
  /// @param lost called when the session no longer exists
  static LockSession create(
      LockRequests kv, String name, Duration lockDelay, String behavior, Runnable lost) {
    String id;
    try {
      id = kv.createSession(name, /* ttl= */ lockDelay, lockDelay, behavior);
    } catch (ClientError e) {
      throw new ClientError("failed to create session: " + e.text());
    }
    LockSession session = new LockSession(kv, id, lost);
    Thread.ofPlatform().name("session").daemon().start(session::renew);
    return session;
  }

  String id() {
    return id;
  }

  /// Retries failed renewals without a limit. While the session exists, the [Lease] alone decides
  /// how long the lock may be used.
  private void renew() {
    boolean alive = true;
    Duration pause = RENEWAL;
    while (alive && !isClosedWithin(pause)) {
      try {
        alive = kv.renewSession(id);
        pause = RENEWAL;
      } catch (ClientError e) {
        pause = Collections.min(List.of(RetryDelay.jittered(RETRY, e.retryAfter()), MAX_RETRY));
      }
    }
    if (!alive) {
      lost.run();
    }
  }

  private boolean isClosedWithin(Duration pause) {
    try {
      return closed.await(pause.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      return true;
    }
  }

  /// Destroys the session, which releases all locks that it holds.
  @Override
  public void close() {
    closed.countDown();
    kv.destroySession(id);
  }
}

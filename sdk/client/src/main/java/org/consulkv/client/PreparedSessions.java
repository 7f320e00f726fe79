package org.consulkv.client;

import java.time.Duration;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.lock.LockSession;
import org.consulkv.protocol.lock.SpareSessions;
import org.jspecify.annotations.Nullable;

/// Keeps the [SpareSessions] of a client alive, in a task that starts with the first of them.
///
/// Threading: thread-safe.
final class PreparedSessions {
  private static final Duration UNTIL_WOKEN = Duration.ofDays(1);

  private final Background background;
  private final SpareSessions spares;
  private Background.@Nullable Task task;
  private boolean isIdle;

  PreparedSessions(Reads reads) {
    background = reads.background();
    spares = new SpareSessions(reads.transport().clock());
  }

  SpareSessions spares() {
    return spares;
  }

  /// As [SpareSessions#replace].
  void replace(LockSession used) {
    spares.replace(used);
    if (!spares.isEmpty()) {
      keepAlive();
    }
  }

  private synchronized void keepAlive() {
    if (task == null) {
      task = background.repeat("lock-sessions", this::tend, () -> quietly(spares::close));
    } else if (isIdle) {
      isIdle = false;
      task.wake();
    }
  }

  private void tend(Background.Task running) {
    quietly(spares::tend);
    running.pause(nextPause());
  }

  private synchronized Duration nextPause() {
    isIdle = spares.isEmpty();
    return isIdle ? UNTIL_WOKEN : SpareSessions.INTERVAL;
  }

  /// An outage is no error here: the sessions hold nothing, and expire.
  private static void quietly(Runnable requests) {
    try {
      requests.run();
    } catch (ClientError e) {
      ConsulException.of(e).requireTransient();
    }
  }
}

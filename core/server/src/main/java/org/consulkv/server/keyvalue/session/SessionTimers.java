package org.consulkv.server.keyvalue.session;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.state.session.SessionId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Invalidates sessions that are not renewed in time: after their lifetime, measured on the leader
/// from the creation, the last renewal, or the time at which this server became the leader. The
/// [ExpiryGuard] extends that time.
///
/// If the command to destroy a session fails, it is retried a few times with increasing delays;
/// then the session gets its full time again, as after a change of leader.
///
/// Threading: guarded by its own lock, which is not held while a session is being destroyed.
final class SessionTimers {
  private static final Logger LOG = LoggerFactory.getLogger(SessionTimers.class);
  private static final int ATTEMPTS = 6;
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(10), Duration.ofMinutes(3));

  private final Timers timers;
  private final Timers ttlTimers;
  private final Function<SessionId, CompletableFuture<?>> destroy;
  private final Map<SessionId, Deadline> deadlines = new HashMap<>();

  private static final class Deadline {
    private final SessionId id;
    private final Duration lifetime;
    private final boolean outlastsSession;
    private @Nullable Scheduled scheduled;
    private boolean expired;

    Deadline(SessionId id, Duration lifetime, boolean outlastsSession) {
      this.id = id;
      this.lifetime = lifetime;
      this.outlastsSession = outlastsSession;
    }
  }

  /// @param destroy removes a session through the log
  SessionTimers(
      Timers timers, ExpiryGuard guard, Function<SessionId, CompletableFuture<?>> destroy) {
    this.timers = timers;
    ttlTimers = guard.extending(timers);
    this.destroy = destroy;
  }

  /// Gives the session its full time from now on.
  ///
  /// @param outlastsSession whether the deadline still matters after the session has [#ended]
  /// @return false if it has already expired and is being destroyed, so that it cannot be renewed
  synchronized boolean restart(SessionId id, Duration lifetime, boolean outlastsSession) {
    Deadline known = deadlines.get(id);
    if (known != null && known.expired) {
      return false;
    }
    if (known != null && known.scheduled != null) {
      known.scheduled.cancel();
    }
    Deadline deadline = new Deadline(id, lifetime, outlastsSession);
    deadlines.put(id, deadline);
    schedule(deadline);
    return true;
  }

  /// Removes the timer of a session that does not exist any more, unless it outlasts that.
  synchronized void ended(SessionId id) {
    Deadline deadline = deadlines.get(id);
    if (deadline != null && !deadline.outlastsSession) {
      stop(id);
    }
  }

  synchronized void stop(SessionId id) {
    Deadline deadline = deadlines.remove(id);
    if (deadline != null && deadline.scheduled != null) {
      deadline.scheduled.cancel();
    }
  }

  /// Removes all timers, when another server leads.
  synchronized void stopAll() {
    for (Deadline deadline : deadlines.values()) {
      if (deadline.scheduled != null) {
        deadline.scheduled.cancel();
      }
    }
    deadlines.clear();
  }

  synchronized boolean has(SessionId id) {
    return deadlines.containsKey(id);
  }

  synchronized int size() {
    return deadlines.size();
  }

  private void schedule(Deadline deadline) {
    deadline.scheduled = ttlTimers.after(deadline.lifetime, () -> expire(deadline));
  }

  private void expire(Deadline deadline) {
    synchronized (this) {
      if (deadlines.get(deadline.id) != deadline) {
        return; // renewed or destroyed since the timer fired
      }
      deadline.expired = true;
    }
    tryToDestroy(deadline, 1);
  }

  private void tryToDestroy(Deadline deadline, int attempt) {
    AsyncErrors.whenDone(
        AsyncErrors.attempt(() -> destroy.apply(deadline.id)),
        (_, failure) -> {
          if (failure == null) {
            destroyed(deadline);
          } else {
            failed(deadline, attempt, failure);
          }
        });
  }

  private synchronized void destroyed(Deadline deadline) {
    deadlines.remove(deadline.id, deadline);
  }

  private synchronized void failed(Deadline deadline, int attempt, Throwable failure) {
    if (deadlines.get(deadline.id) != deadline) {
      return;
    }
    if (attempt < ATTEMPTS) {
      LOG.atWarn()
          .addKeyValue("session", deadline.id)
          .addKeyValue("error", LogErrors.translate(failure).getMessage())
          .log("failed to destroy expired session, will retry");
      deadline.scheduled =
          timers.after(
              BACKOFF.pause(attempt),
              () -> {
                if (isCurrent(deadline)) {
                  tryToDestroy(deadline, attempt + 1);
                }
              });
    } else {
      LOG.atError()
          .addKeyValue("session", deadline.id)
          .addKeyValue("attempts", ATTEMPTS)
          .addKeyValue("error", LogErrors.translate(failure).getMessage())
          .log("failed to destroy expired session");
      deadline.expired = false;
      schedule(deadline);
    }
  }

  private synchronized boolean isCurrent(Deadline deadline) {
    return deadlines.get(deadline.id) == deadline;
  }
}

package org.consulkv.protocol.lock;

import java.time.Duration;
import java.util.function.Function;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.retry.Retries;

/// One acquisition of a lock or a permit, with its session. A subclass knows the layout of the
/// keys.
///
/// Threading: one thread acquires the lock, then another watches it; any thread may ask whether it
/// is held, or release it.
public abstract class Contender {
  /// The end of a lock delay wakes no blocking query.
  private static final Duration LOCK_DELAY_POLL = Duration.ofMillis(500);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

  final LockRequests calls;
  final LockRequests vital;
  final LockSettings settings;
  private final LockSession session;
  private final ClientClock clock;
  private volatile long index;

  public enum Outcome {
    HELD,
    /// Others hold it.
    TAKEN,
    /// A lock delay may be the reason.
    DELAYED,
    /// It has waited in the queue, and keeps its place if it asks again at once.
    QUEUED
  }

  /// @param fence the fencing number, if it is held
  public record Attempt(Outcome outcome, long fence) {
    static final Attempt TAKEN = new Attempt(Outcome.TAKEN, 0);
    static final Attempt DELAYED = new Attempt(Outcome.DELAYED, 0);
    static final Attempt QUEUED = new Attempt(Outcome.QUEUED, 0);

    public boolean isHeld() {
      return outcome == Outcome.HELD;
    }
  }

  /// @param vital for the requests of a holder, which must wait for no others
  Contender(LockRequests calls, LockRequests vital, LockSettings settings, LockSession session) {
    this.calls = calls;
    this.vital = vital;
    this.settings = settings;
    this.session = session;
    clock = calls.clock();
  }

  /// The key that the session locks.
  public abstract String key();

  /// Tries to become a holder with the [open][LockSession#open] session. It may be repeated after a
  /// lost response.
  ///
  /// @param limit for the wait in a queue, which also ends when the next renewal is due
  /// @throws LockConflict if the keys have another use
  public abstract Attempt attempt(Duration limit);

  /// Whether the lock is still held. It asks in a way that no limit of the token refuses a holder.
  public abstract boolean holdsKey();

  /// Deletes the lock's keys, and returns false if another client uses them.
  public abstract boolean cleanUp();

  /// The read whose result changes with the holders.
  abstract Request query(LockRequests through);

  abstract boolean holds(LockRequests.Keys keys);

  abstract void unlock();

  public LockSession session() {
    return session;
  }

  /// For a caller that does not renew the session on another thread.
  public Attempt renewAndAttempt(Duration limit) {
    session.open();
    try {
      return attempt(limit);
    } catch (ClientError e) {
      // A fair session is not renewed for each attempt, so it may have ended unnoticed.
      if (!session.isFair() || e.status() != 500 || session.renew()) {
        throw e;
      }
      session.open();
      return attempt(Duration.ZERO);
    }
  }

  /// Repeats an attempt whenever it may succeed, until it does or the time has passed.
  ///
  /// @param attempts calls [#attempt], and sees to it that the session is alive
  public Attempt acquire(Duration limit, Function<Duration, Attempt> attempts)
      throws InterruptedException {
    long startNanos = clock.nanos();
    while (true) {
      Attempt attempt = attempts.apply(limit.minus(clock.since(startNanos)));
      Duration rest = limit.minus(clock.since(startNanos));
      if (attempt.isHeld() || rest.isNegative() || rest.isZero()) {
        return attempt;
      } else if (attempt.outcome() == Outcome.QUEUED) {
        continue;
      }
      boolean isDelayed = attempt.outcome() == Outcome.DELAYED;
      try {
        await(calls, Durations.min(isDelayed ? LOCK_DELAY_POLL : session.lease().interval(), rest));
      } catch (ClientError e) {
        if (!e.isTransient() && !e.kind().isOutage()) {
          throw e;
        }
        // The next attempt reports an outage.
        Duration pause = Durations.min(Retries.pauseAfter(clock, FIRST_PAUSE, e), MAX_PAUSE);
        clock.pause(Durations.min(pause, limit.minus(clock.since(startNanos))));
      }
    }
  }

  /// Whether an acquired lock may be trusted: it is not known to be lost, and its session cannot
  /// have expired. This sends no request.
  public boolean isHeld() {
    return session.lease().isTrusted(clock.nanos());
  }

  /// Returns the time, or the rest of the TTL if that is shorter.
  public Duration limit(Duration time) {
    return Durations.min(time, session.lease().remaining(clock.nanos()));
  }

  /// Renews the session and waits until the holders change or the next renewal is due, but never
  /// beyond the TTL. A holder repeats this, also after errors.
  ///
  /// @return false if the lock is lost
  public boolean keep() throws InterruptedException {
    Duration interval = session.lease().interval();
    if (!isHeld() || !session.renew(limit(interval)) || !isStillHeldAfterRenewal(interval)) {
      session.distrust();
    }
    return isHeld();
  }

  private boolean isStillHeldAfterRenewal(Duration interval) throws InterruptedException {
    long halfNanos = limit(interval.plus(interval)).toNanos() / 2;
    LockRequests through = vital.withTimeout(Duration.ofNanos(halfNanos - halfNanos / 16));
    try {
      Request request = blocking(through, Duration.ofNanos(halfNanos));
      return holds(read(through, request.waitingAtMost(Duration.ZERO)));
    } catch (ClientError e) {
      if (!e.isRefusal() && e.kind() != FailureKind.TOO_MANY_REQUESTS) {
        throw e;
      }
      // The session is alive, and waiting for the servers must not delay its next renewal.
      clock.pause(session.lease().untilDue(clock.nanos()));
      return true;
    }
  }

  /// Waits for a change for at most this time, and returns whether the lock is still held.
  public boolean isStillHeld(Duration wait) {
    return holds(await(vital, wait));
  }

  /// Frees the lock without a lock delay, or leaves that to the end of a fair session. It may be
  /// repeated after a lost response.
  public void release() {
    session.distrust();
    unlock();
  }

  private LockRequests.Keys await(LockRequests through, Duration wait) {
    return read(through, blocking(through, wait));
  }

  private Request blocking(LockRequests through, Duration wait) {
    Request request = query(through);
    return wait.isZero() || wait.isNegative()
        ? request
        : request.blocking(BlockingQuery.afterIndex(Math.max(1, index), wait));
  }

  /// Reads, and makes the next wait start from the result.
  LockRequests.Keys read(LockRequests through, Request request) {
    LockRequests.Keys keys = through.read(request);
    index = keys.index();
    return keys;
  }
}

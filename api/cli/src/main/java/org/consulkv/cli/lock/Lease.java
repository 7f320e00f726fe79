package org.consulkv.cli.lock;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consulkv.process.ChildProcess;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.retry.RetryDelay;

/// The time for which no other client can start to use a lock. A session can end at any moment
/// without its owner's knowledge, but its keys then stay blocked for the lock delay. So the lease
/// lasts for that delay from the start of the last read that showed the lock as held.
///
/// Threading: thread-safe.
final class Lease {
  /// Time for the last signal to take effect.
  private static final Duration MARGIN = Duration.ofSeconds(1);

  /// More than two reads take that each wait for a second.
  private static final Duration OVERDUE = Duration.ofSeconds(3);

  private static final long DEFAULT_DELAY_SECONDS = 15;
  private static final long MAX_DELAY_SECONDS = 60;

  private final Duration lockDelay;
  private volatile long confirmedNanos; // written under this object's lock

  /// @param retries how many requests in a row may fail; each one above the default adds a second
  ///   to the lock delay, up to the maximum that servers allow
  Lease(long retries) {
    long further = Math.clamp(retries - Lock.RETRIES, 0, MAX_DELAY_SECONDS - DEFAULT_DELAY_SECONDS);
    lockDelay = Duration.ofSeconds(DEFAULT_DELAY_SECONDS + further);
    confirmedNanos = System.nanoTime() - lockDelay.toNanos();
  }

  /// The lock delay that the session must have.
  Duration lockDelay() {
    return lockDelay;
  }

  /// Reads the lock, and extends the lease if it is held. If an overload or a rate limit refuses
  /// the read, which another program can cause, it asks only for the key's holder.
  ///
  /// @param wait the longest time to wait for a change
  /// @return whether the lock is held
  boolean confirm(LockContender contender, Duration wait) throws InterruptedException {
    long sentNanos = System.nanoTime();
    boolean held;
    try {
      held = contender.isStillHeld(wait);
    } catch (ClientError e) {
      if (!e.isRefusal()) {
        throw e;
      }
      RetryDelay.REAL.pause(wait);
      return confirmHolder(contender);
    }
    if (held) {
      extend(sentNanos);
    }
    return held;
  }

  /// Like [#confirm], with only the request for the key's holder. It may run beside other calls.
  boolean confirmHolder(LockContender contender) {
    long sentNanos = System.nanoTime();
    boolean held = contender.holdsKey();
    if (held) {
      extend(sentNanos);
    }
    return held;
  }

  private synchronized void extend(long sentNanos) {
    if (sentNanos - confirmedNanos > 0) {
      confirmedNanos = sentNanos;
    }
  }

  /// Whether the last confirmation is older than it is while reads succeed.
  boolean isOverdue() {
    return System.nanoTime() - confirmedNanos > OVERDUE.toNanos();
  }

  /// The time until the program must be killed; negative afterwards.
  Duration remaining() {
    return lockDelay.minus(MARGIN).minusNanos(System.nanoTime() - confirmedNanos);
  }

  /// Whether the program must be asked to stop, so that it has the whole grace period.
  boolean isEnding() {
    return !untilEnding().isPositive();
  }

  /// Waits until the event happens or the lease [is ending][#isEnding].
  void await(CompletableFuture<?> event) throws InterruptedException {
    while (!event.isDone() && !isEnding()) {
      try {
        event.get(untilEnding().toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException _) {
        // The lease may have been extended.
      } catch (ExecutionException e) {
        throw new IllegalStateException("waiting for the program failed", e);
      }
    }
  }

  private Duration untilEnding() {
    return remaining().minus(ChildProcess.GRACE);
  }
}

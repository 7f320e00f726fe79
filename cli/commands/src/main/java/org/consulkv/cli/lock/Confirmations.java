package org.consulkv.cli.lock;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.process.ChildProcess;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.lock.Contender;
import org.consulkv.protocol.lock.Lease;

/// Drives the time for which no other client can start to use a lock. A session can end at any
/// moment without its owner's knowledge, but its keys then stay blocked for the lock delay. So the
/// lease lasts for that delay from the start of the last read that showed the lock as held. The
/// keys of a fair session stay blocked for its TTL after a renewal, so there only renewals count.
///
/// Threading: thread-safe.
final class Confirmations {
  private static final Duration MAX_STEP = Duration.ofSeconds(1);

  private final Duration step;
  private final Duration grace;
  private final ClientClock clock;
  private volatile Lease lease; // written under this object's lock

  /// @param ttl also the lock delay of an ordinary session
  Confirmations(ClientClock clock, Duration ttl) {
    this.clock = clock;
    step = Durations.min(MAX_STEP, Duration.ofNanos(ttl.toNanos() / 10));
    grace = Durations.min(ChildProcess.GRACE, Duration.ofNanos(ttl.toNanos() / 3));
    // The last signal needs a step to take effect, and two reads take less than three.
    lease = Lease.closed(ttl.minus(step), step.plus(step).plus(step));
  }

  /// The least time that the lease has left when the program is asked to stop.
  Duration grace() {
    return grace;
  }

  /// The time between two confirmations.
  Duration step() {
    return step;
  }

  /// Reads the lock, and extends the lease if it is held. If an overload or a rate limit refuses
  /// the read, which another program can cause, it asks only for the key's holder.
  ///
  /// @param wait the longest time to wait for a change
  /// @return whether the lock is held
  boolean confirm(Contender contender, Duration wait) throws InterruptedException {
    try {
      return contender.session().isFair()
          ? confirmHolder(contender) && (wait.isZero() || contender.isStillHeld(wait))
          : extendIf(clock.nanos(), contender.isStillHeld(wait));
    } catch (ClientError e) {
      if (!e.isRefusal()) {
        throw e;
      }
      clock.pause(wait);
      return confirmHolder(contender);
    }
  }

  /// Like [#confirm], with only the request for the key's holder. It may run beside other calls.
  boolean confirmHolder(Contender contender) {
    return extendIf(clock.nanos(), contender.holdsKey());
  }

  private synchronized boolean extendIf(long sentNanos, boolean held) {
    if (held) {
      lease = lease.confirmed(sentNanos);
    }
    return held;
  }

  boolean isOverdue() {
    return lease.state(clock.nanos()) != Lease.State.FRESH;
  }

  /// The time until the program must be killed; negative afterwards.
  Duration remaining() {
    return lease.remaining(clock.nanos());
  }

  /// Whether the program must be asked to stop, so that it has the whole grace period.
  boolean isEnding() {
    return remaining().compareTo(grace) <= 0;
  }

  /// Waits until the event happens or the lease [is ending][#isEnding].
  void await(CompletableFuture<?> event) throws InterruptedException {
    while (!event.isDone() && !isEnding()) {
      clock.await(event, remaining().minus(grace));
    }
    if (event.isDone()) {
      event.join(); // throws its failure
    }
  }
}

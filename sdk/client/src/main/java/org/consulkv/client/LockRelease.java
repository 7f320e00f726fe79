package org.consulkv.client;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.lock.Contender;
import org.consulkv.protocol.retry.Retries;

/// Ends a contender in a job, which continues during an outage.
record LockRelease(
    Agents agents,
    Background background,
    PreparedSessions prepared,
    Contender contender,
    Duration ttl) {
  /// A session outlives its TTL while there is no leader, because a new leader restarts it.
  private static final Duration BEYOND_TTL = Duration.ofMinutes(10);

  /// Releases the lock and destroys the session. Waits up to the client's timeout for that.
  ///
  /// @param wasHeld false to stop waiting at the first failure, and to prepare no further session
  void run(boolean wasHeld) {
    if (contender.session().id().isEmpty()) {
      return;
    }
    long startNanos = System.nanoTime();
    CountDownLatch settled = new CountDownLatch(1);
    Runnable job =
        () -> {
          background.cleanUp(() -> keepEnding(wasHeld, settled));
          settled.countDown();
        };
    background.runHere(() -> {
      boolean needsJob = false;
      try {
        needsJob = !wasHeld || !contender.session().isFair() || !tryToEnd();
      } finally {
        if (needsJob) {
          background.run("release", job);
        } else {
          settled.countDown();
        }
      }
    });
    try {
      // After the time, the job continues and reports its own errors.
      settled.await(
          TimeUnit.NANOSECONDS.convert(Durations.rest(agents.timeout(), startNanos)),
          TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// The one request of a fair lock needs no other thread. If it fails, the job reports why.
  private boolean tryToEnd() {
    try {
      return endOnce(true);
    } catch (ClientError _) {
      return false;
    }
  }

  private void keepEnding(boolean wasHeld, CountDownLatch settled) {
    long startNanos = System.nanoTime();
    Transport vital = agents.vital();
    Retries.Backoff backoff = Locks.backoff(vital);
    while (true) {
      try {
        Retries.during(
            vital, backoff.isFailing() ? Duration.ZERO : Locks.RETRIES, () -> endOnce(wasHeld));
        return;
      } catch (ClientError error) {
        ConsulException e = ConsulException.of(error);
        if (!e.isTransient() || Durations.rest(ttl.plus(BEYOND_TTL), startNanos).isNegative()) {
          throw e.explained("cannot release the lock " + contender.key());
        }
        if (backoff.record(e)) {
          background.report(e.explained("still releasing the lock " + contender.key()));
        }
        if (!wasHeld) {
          settled.countDown();
        }
        Locks.pause(agents, backoff.next(error));
      }
    }
  }

  /// Releases the lock first, because destroying an ordinary session would start the lock delay.
  private boolean endOnce(boolean wasHeld) {
    try {
      contender.release();
    } catch (RuntimeException e) {
      if (!(e instanceof ClientError error && ConsulException.of(error).isTransient())) {
        contender.session().destroy();
      }
      throw e;
    }
    if (wasHeld) {
      prepared.replace(contender.session());
    } else {
      contender.session().destroy();
    }
    return true;
  }
}

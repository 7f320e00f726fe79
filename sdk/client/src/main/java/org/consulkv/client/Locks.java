package org.consulkv.client;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Distributed locks and leader election. Locks are not reentrant and not fair, and do not belong
/// to a thread.
///
/// Threading: immutable, so thread-safe.
public final class Locks {
  /// The end of a lock delay wakes no blocking query.
  private static final Duration LOCK_DELAY_POLL = Duration.ofMillis(500);

  private final Reads reads;
  private final Transport transport;
  private final Background background;
  private final Settings settings;

  record Settings(Duration ttl, Duration lockDelay, String value) {
    static final Settings DEFAULT =
        new Settings(Duration.ofSeconds(15), Duration.ofSeconds(15), "");
  }

  /// Receives the results of an election, alternately and on one thread.
  public interface LeaderListener {
    /// This candidate is the leader now. Start the work on another thread and return. If this
    /// throws, the candidate resigns.
    void elected(FencedLock leadership);

    /// This candidate is no longer the leader. Stop the work before you return: if the election was
    /// closed, the lock is released only then. If the client is closed and does not wait that long,
    /// the lock expires instead.
    void revoked();
  }

  Locks(Reads reads, Settings settings) {
    this.reads = reads;
    this.transport = reads.transport();
    this.background = reads.background();
    this.settings = settings;
  }

  /// Returns a copy whose locks are lost if they cannot be renewed for this time. By default,
  /// servers require at least 10 seconds.
  public Locks withTtl(Duration ttl) {
    return new Locks(
        reads,
        new Settings(
            Transport.requirePositive("ttl", ttl), settings.lockDelay(), settings.value()));
  }

  /// Returns a copy whose locks cannot be acquired for this time after they were lost, from 0 to 60
  /// seconds. A release has no delay.
  public Locks withLockDelay(Duration delay) {
    if (delay.isNegative() || delay.compareTo(Duration.ofMinutes(1)) > 0) {
      throw new IllegalArgumentException(
          "the lock delay must be from 0 to 60 seconds, not " + delay);
    }
    return new Locks(reads, new Settings(settings.ttl(), delay, settings.value()));
  }

  /// Returns a copy that writes this value to the keys that it locks, such as the leader's address.
  public Locks withValue(String value) {
    return new Locks(reads, new Settings(settings.ttl(), settings.lockDelay(), value));
  }

  /// Returns the value that the current holder wrote; empty if the lock is free.
  public Optional<String> holder(String key) {
    return Kv.entry(transport.get(Kv.path(key)))
        .filter(entry -> entry.session().isPresent())
        .map(KvEntry::text);
  }

  /// Waits until the lock is acquired.
  public FencedLock acquire(String key) throws InterruptedException {
    return tryAcquire(key, ChronoUnit.FOREVER.getDuration()).orElseThrow();
  }

  /// Acquires the lock if that is possible within the time. With zero it tries once.
  public Optional<FencedLock> tryAcquire(String key, Duration wait) throws InterruptedException {
    LockSession session = new LockSession(transport, Kv.path(key), settings);
    Optional<FencedLock> lock = Optional.empty();
    try {
      lock =
          contend(session, Math.max(0, TimeUnit.NANOSECONDS.convert(wait)))
              .map(fence -> new FencedLock(background, session, key, fence));
      return lock;
    } catch (ConsulException e) {
      if (Thread.interrupted()) {
        InterruptedException interrupted =
            new InterruptedException("while waiting for the lock " + key);
        interrupted.initCause(e);
        throw interrupted;
      }
      throw e;
    } finally {
      if (lock.isEmpty()) {
        background.cleanUp(session::end);
      }
    }
  }

  /// Makes this process a candidate until you close the result. A leader that loses its lock is a
  /// candidate again.
  public Subscription elect(String key, LeaderListener listener) {
    holder(key); // a wrong key, address or token fails here and not in the background
    return background.repeat(
        "election",
        task -> {
          try (FencedLock lock = acquire(key)) {
            lock.leaveToOwner();
            // A slow acquisition can outlast the TTL or the election.
            if (!task.isRunning() || !lock.isHeld()) {
              return;
            }
            try {
              listener.elected(lock);
              if (task.isRunning()) {
                lock.awaitEnd();
              }
            } finally {
              background.cleanUp(listener::revoked);
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        },
        () -> {});
  }

  /// Returns the fencing number, or empty after the time.
  private Optional<Long> contend(LockSession session, long waitNanos) {
    long start = System.nanoTime();
    while (true) {
      session.renewOrCreate();
      session.acquire();
      Transport.Response response = transport.get(session.path() + "?consistent&details");
      Optional<String> holder = Kv.entry(response).flatMap(KvEntry::session);
      if (holder.equals(Optional.of(session.id()))) {
        return Optional.of(response.list(Locks::fence).get(0));
      }
      long remaining = waitNanos - (System.nanoTime() - start);
      if (remaining <= 0) {
        return Optional.empty();
      }
      Duration interval = holder.isPresent() ? session.renewalInterval() : LOCK_DELAY_POLL;
      Kv.entry(
          transport.await(
              session.path(),
              response.index(),
              Duration.ofNanos(Math.min(remaining, interval.toNanos()))));
    }
  }

  /// Consul stores no fencing number. Any index at which this session held the lock has the same
  /// order.
  private static long fence(Json entry) {
    long stored = entry.get("Fence").number();
    return stored > 0 ? stored : entry.get("ModifyIndex").number();
  }
}

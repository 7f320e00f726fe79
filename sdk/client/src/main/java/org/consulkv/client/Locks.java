package org.consulkv.client;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.lock.Contender;
import org.consulkv.protocol.lock.LockRequests;
import org.consulkv.protocol.lock.LockSettings;
import org.consulkv.protocol.lock.Mutex;
import org.consulkv.protocol.lock.Permit;
import org.consulkv.protocol.retry.Retries;
import org.jspecify.annotations.Nullable;

/// Distributed locks, semaphores and leader election. Locks are not reentrant, and do not belong to
/// a thread. Waiters get a lock in the order of their arrival, unless the servers are Consul's or
/// have not finalized the upgrade to 3.0. Semaphores have no order.
///
/// ```java
/// Optional<FencedLock> acquired = consul.locks().tryAcquire("report/lock", Duration.ofMinutes(1));
/// if (acquired.isPresent()) {
///   try (FencedLock lock = acquired.get()) {
///     System.out.println("writing the report with the fencing number " + lock.fence());
///   }
/// }
/// ```
///
/// Threading: immutable, so thread-safe.
public final class Locks {
  /// For how long a failed step is repeated at once, in case of a load balancer. Also the longest
  /// pause between the attempts of a contender or a release during an outage.
  static final Duration RETRIES = Duration.ofSeconds(1);

  private final Reads reads;
  private final Agents transport;
  private final Background background;
  private final PreparedSessions prepared;
  private final Settings settings;

  /// @param lockDelay null unless the user has set one
  record Settings(Duration ttl, @Nullable Duration lockDelay, Duration stopTime, String value) {
    static final Settings DEFAULT = new Settings(Duration.ofSeconds(15), null, Duration.ZERO, "");
  }

  /// The holder of a lock.
  ///
  /// @param value what it wrote with [#withValue], such as its address
  /// @param session the id of its session, which differs for each acquisition
  public record Leader(String value, String session) {}

  /// Receives the results of an election, alternately and on one thread.
  public interface LeaderListener {
    /// This candidate is the leader now. Start the work on another thread and return. If this
    /// throws, the error handler is notified, and the candidate resigns and runs again.
    void elected(FencedLock leadership);

    /// This candidate is no longer the leader. Stop the work before you return: if the election was
    /// closed, the lock is released only then. If the client is closed and does not wait that long,
    /// the lock expires instead.
    void revoked();
  }

  Locks(Reads reads, PreparedSessions prepared, Settings settings) {
    this.prepared = prepared;
    this.reads = reads;
    this.transport = reads.transport();
    this.background = reads.background();
    this.settings = settings;
  }

  /// Returns a copy whose locks are lost if they cannot be renewed for this time. After a crash,
  /// the next waiter gets the lock a little later than that. By default, servers require at least 2
  /// seconds, and 10 for a semaphore.
  ///
  /// Does not block.
  ///
  /// @throws IllegalArgumentException unless it is positive. Acquiring fails if the servers refuse
  ///   it
  public Locks withTtl(Duration ttl) {
    Arguments.requirePositive("ttl", ttl);
    return with(new Settings(ttl, settings.lockDelay(), settings.stopTime(), settings.value()));
  }

  /// Returns a copy whose holders have this time to stop their work after a lock [has
  /// ended][FencedLock#ended], from 0 to 60 seconds. The default is 0. It delays the successor of a
  /// crashed holder by as much, and no release.
  ///
  /// Does not block.
  ///
  /// @throws IllegalArgumentException if it is out of that range
  public Locks withStopTime(Duration time) {
    requireMinute("stop time", time);
    return with(new Settings(settings.ttl(), settings.lockDelay(), time, settings.value()));
  }

  private static void requireMinute(String name, Duration time) {
    if (time.isNegative() || time.compareTo(Duration.ofMinutes(1)) > 0) {
      throw new IllegalArgumentException(
          "the " + name + " must be from 0 to 60 seconds, not " + time);
    }
  }

  private Locks with(Settings changed) {
    return new Locks(reads, prepared, changed);
  }

  /// Returns a copy whose locks cannot be acquired for this time after they were lost, from 0 to 60
  /// seconds. A release has no delay. By default a fair lock has none, and any other 15 seconds.
  ///
  /// Does not block.
  ///
  /// @throws IllegalArgumentException if it is out of that range
  public Locks withLockDelay(Duration delay) {
    requireMinute("lock delay", delay);
    return with(new Settings(settings.ttl(), delay, settings.stopTime(), settings.value()));
  }

  /// Returns a copy that writes this value to the keys that it locks, such as the leader's address.
  /// Without one, a fair lock keeps the value of its key.
  ///
  /// Does not block.
  public Locks withValue(String value) {
    return with(new Settings(settings.ttl(), settings.lockDelay(), settings.stopTime(), value));
  }

  /// Returns the value that the current holder wrote; empty if the lock is free.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws.
  ///
  /// @throws ConsulException if the read fails or is denied
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public Optional<String> holder(String key) {
    return leader(Kv.entry(Answer.to(reads.key(key)))).map(Leader::value);
  }

  /// Reports the holder of a lock before it returns, and then each new one from another thread;
  /// empty while the lock is free. The caller need not be a candidate.
  ///
  /// Blocks until the listener has returned for the first time. In an outage it starts with stale
  /// data if there is any, keeps reconnecting, and catches up; see [Watch].
  ///
  /// If the listener throws in its first call, this method throws the same. Later, whatever it
  /// throws goes to the error handler, and it still gets the next change.
  ///
  /// @throws ConsulException if the first read is denied, or fails
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public Watch watchLeader(String key, Consumer<? super Optional<Leader>> listener) {
    return reads.watch(reads.key(key), json -> leader(Kv.first(json)), listener);
  }

  /// Returns a semaphore whose keys are below a prefix. It has the settings of this object, and
  /// shares its permits with `consul lock -n`.
  ///
  /// Does not block.
  ///
  /// @throws IllegalArgumentException unless the number of permits is positive
  public Semaphore semaphore(String prefix, int permits) {
    if (permits < 1) {
      throw new IllegalArgumentException("permits must be positive, not " + permits);
    }
    return new Semaphore(prefix, permits);
  }

  /// Waits until the lock is acquired.
  ///
  /// Blocks without a limit. In an outage it notifies the error handler and keeps waiting.
  ///
  /// @throws InterruptedException if the thread is interrupted; it then holds nothing
  /// @throws ConsulException if the agent refuses the token or a setting, or has a wrong
  ///   certificate
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed, also during the wait
  public FencedLock acquire(String key) throws InterruptedException {
    return tryAcquire(key, ChronoUnit.FOREVER.getDuration()).orElseThrow();
  }

  /// Acquires the lock if that is possible within the time. With zero it tries once.
  ///
  /// Blocks for this time, plus that of its last requests, each of which takes up to the client's
  /// timeout. In an outage it notifies the error handler and keeps trying until the time has
  /// passed.
  ///
  /// @return empty if others held it until then
  /// @throws InterruptedException if the thread is interrupted; it then holds nothing
  /// @throws ConsulException if the agent refuses the token or a setting, or has a wrong
  ///   certificate, or if an outage lasts until the time has passed
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed, also during the wait
  public Optional<FencedLock> tryAcquire(String key, Duration wait) throws InterruptedException {
    Kv.validKey(key);
    return tryAcquire(
        new Mutex(
            requests(transport),
            requests(transport.vital()),
            lockSettings(),
            key,
            prepared.spares()),
        key,
        wait);
  }

  private static LockRequests requests(Agents agents) {
    return new LockRequests(agents, Request::sendExpecting);
  }

  /// A failed node ends its sessions before their TTL, and the holder may not notice that. That is
  /// safe only if the lock delay covers the rest of the TTL. With several agents, the lock must
  /// outlive the one that created the session.
  private LockSettings lockSettings() {
    Duration delay = Objects.requireNonNullElse(settings.lockDelay(), LockSettings.DEFAULT_DELAY);
    boolean covered = delay.compareTo(settings.ttl().plus(settings.stopTime())) >= 0;
    return new LockSettings(
        SessionName.OF_PROCESS,
        settings.ttl(),
        delay,
        settings.lockDelay() != null,
        settings.stopTime(),
        /* node= */ "",
        covered && !transport.hasSeveralAgents() ? List.of("serfHealth") : List.of(),
        settings.value(),
        /* isStrict= */ false);
  }

  private Optional<FencedLock> tryAcquire(Contender contender, String key, Duration wait)
      throws InterruptedException {
    LockRelease release =
        new LockRelease(transport, background, prepared, contender, settings.ttl());
    Optional<FencedLock> lock = Optional.empty();
    try {
      Contender.Attempt last = contend(contender, key, wait.isNegative() ? Duration.ZERO : wait);
      if (last.isHeld()) {
        lock = Optional.of(new FencedLock(release, last.fence()));
      }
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
        background.cleanUp(() -> release.run(false));
      }
    }
  }

  /// Makes this process a candidate until you close the result. A leader that loses its lock is a
  /// candidate again.
  ///
  /// Blocks for one read, and not for the result of the election. In an outage it notifies the
  /// error handler and returns. A leader is revoked after one TTL of an outage.
  ///
  /// ```java
  /// Locks.LeaderListener scheduler =
  ///     new Locks.LeaderListener() {
  ///       @Override
  ///       public void elected(FencedLock leadership) {
  ///         System.out.println("start the jobs");
  ///       }
  ///
  ///       @Override
  ///       public void revoked() {
  ///         System.out.println("stop the jobs");
  ///       }
  ///     };
  /// Subscription election = consul.locks().elect("scheduler/leader", scheduler);
  /// ```
  ///
  /// @throws ConsulException if the agent refuses the token, or has a wrong certificate
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public Subscription elect(String key, LeaderListener listener) {
    try {
      holder(key); // a wrong key or token fails here and not in the background
    } catch (ConsulException e) {
      e.requireTransient();
      background.report(e.explained("joining the election " + key + " in the background"));
    }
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
            task.failed(e); // unless the election was closed, the listener has thrown it
            task.pause(RETRIES);
          }
        },
        () -> {});
  }

  /// An outage ends the wait only after the time: the session is renewed or replaced when an agent
  /// is back.
  private Contender.Attempt contend(Contender contender, String key, Duration wait)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    Retries.Backoff backoff = backoff(transport);
    Function<Duration, Contender.Attempt> attempts =
        limit -> {
          Duration retries = backoff.isFailing() ? Duration.ZERO : RETRIES;
          Contender.Attempt attempt =
              Retries.during(transport, retries, () -> contender.renewAndAttempt(limit));
          backoff.reset();
          return attempt;
        };
    while (true) {
      try {
        return contender.acquire(Durations.rest(wait, startNanos), attempts);
      } catch (ClientError error) {
        ConsulException e = ConsulException.of(error);
        Duration rest = Durations.rest(wait, startNanos);
        if (!e.isTransient() || rest.isNegative()) {
          throw e;
        }
        if (backoff.record(e)) {
          background.report(e.explained("still waiting for the lock " + key));
        }
        pause(transport, Durations.min(backoff.next(error), rest));
      }
    }
  }

  /// Throws if the client is closed or the thread is interrupted.
  static void pause(Transport transport, Duration time) {
    try {
      transport.clock().pause(time);
    } catch (InterruptedException e) {
      throw ConsulException.interrupted("the pause before a retry", e);
    }
  }

  static Retries.Backoff backoff(Transport transport) {
    return new Retries.Backoff(transport.clock(), Duration.ofMillis(100), RETRIES);
  }

  private static Optional<Leader> leader(Optional<KvEntry> entry) {
    return entry.flatMap(key -> key.session().map(session -> new Leader(key.text(), session)));
  }

  /// A lock with several holders. All contenders must use the same number of permits.
  ///
  /// ```java
  /// try (FencedLock permit = consul.locks().semaphore("imports", 3).acquire()) {
  ///   System.out.println("one of at most three imports: " + permit.key());
  /// }
  /// ```
  ///
  /// Threading: immutable, so thread-safe.
  public final class Semaphore {
    private final String prefix;
    private final int permits;

    private Semaphore(String prefix, int permits) {
      this.prefix = prefix;
      this.permits = permits;
    }

    /// Waits until a permit is acquired.
    ///
    /// Blocks without a limit. In an outage it notifies the error handler and keeps waiting.
    ///
    /// @throws InterruptedException if the thread is interrupted; it then holds nothing
    /// @throws ConsulException if the agent refuses the token or a setting, or has a wrong
    ///   certificate
    /// @throws IllegalArgumentException if the prefix is empty or invalid
    /// @throws IllegalStateException if the holders use another number of permits, the prefix has a
    ///   lock that is not a semaphore, or the client is closed
    public FencedLock acquire() throws InterruptedException {
      return tryAcquire(ChronoUnit.FOREVER.getDuration()).orElseThrow();
    }

    /// Acquires a permit if that is possible within the time. With zero it tries once.
    ///
    /// Blocks for this time, plus that of its last requests, each of which takes up to the client's
    /// timeout. In an outage it notifies the error handler and keeps trying until the time has
    /// passed.
    ///
    /// @return empty if others held it until then
    /// @throws InterruptedException if the thread is interrupted; it then holds nothing
    /// @throws ConsulException if the agent refuses the token or a setting, or has a wrong
    ///   certificate, or if an outage lasts until the time has passed
    /// @throws IllegalArgumentException if the prefix is empty or invalid
    /// @throws IllegalStateException if the holders use another number of permits, the prefix has a
    ///   lock that is not a semaphore, or the client is closed
    public Optional<FencedLock> tryAcquire(Duration wait) throws InterruptedException {
      Kv.validPrefix(Arguments.requireText("the prefix", prefix));
      Contender contender =
          new Permit(
              requests(transport), requests(transport.vital()), lockSettings(), prefix, permits);
      return Locks.this.tryAcquire(contender, prefix, wait);
    }
  }
}

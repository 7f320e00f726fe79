package org.consulkv.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.consulkv.protocol.http.BlockingQuery;

/// The session of one acquisition of a lock or a permit. A subclass knows the layout of the keys.
///
/// Threading: used by the thread that acquires the lock, and then by its monitor; any thread may
/// read or end it.
abstract class LockSession {
  /// Also the longest pause between the attempts of a contender or a release during an outage.
  static final Duration RETRIES = Duration.ofSeconds(1);

  /// A session outlives its TTL while there is no leader, because a new leader restarts it.
  private static final Duration RELEASE_BEYOND_TTL = Duration.ofMinutes(10);

  final Agents transport;

  /// The read whose result changes with the holders.
  final String target;

  final Locks.Settings settings;
  private final String behavior;
  private volatile String id = "";

  /// When the last successful renewal was sent. The server's TTL started later.
  private volatile long renewedNanos;

  /// @param fence the fencing number; 0 if the attempt has failed
  /// @param index the index of the target to wait behind
  /// @param delayed whether a lock delay may be the reason; its end wakes no blocking query
  record Attempt(long fence, long index, boolean delayed) {}

  /// @param behavior what the end of the session does to its keys: `release` or `delete`
  LockSession(Agents transport, String target, String behavior, Locks.Settings settings) {
    this.transport = transport;
    this.target = target;
    this.behavior = behavior;
    this.settings = settings;
  }

  /// The key that this session locks.
  abstract String key();

  /// Tries to become a holder, without waiting. It may be repeated after a lost response.
  abstract Attempt attempt();

  /// Whether this result of the target shows this session as a holder.
  abstract boolean holds(Agents.Response response);

  /// It may be repeated after a lost response.
  abstract void release();

  String id() {
    return id;
  }

  Duration renewalInterval() {
    return settings.ttl().dividedBy(3);
  }

  /// The time for which the session certainly does not expire; negative afterwards.
  Duration remaining() {
    return settings.ttl().minusNanos(System.nanoTime() - renewedNanos);
  }

  /// Tries to become a holder with a session that is alive.
  ///
  /// @param retries for how long to repeat that at once, in case of a load balancer
  Attempt contend(Duration retries) {
    return transport.retryDuring(
        retries,
        () -> {
          renewOrCreate();
          return attempt();
        });
  }

  /// If the response is lost, the new session holds nothing and expires.
  private void renewOrCreate() {
    if (id.isEmpty() || !renew(transport.timeout())) {
      renewedNanos = System.nanoTime();
      byte[] body =
          Json.write(
              Map.of(
                  "Name",
                  "Java client lock",
                  "TTL",
                  Agents.format(settings.ttl()),
                  "LockDelay",
                  Agents.format(settings.lockDelay()),
                  "Behavior",
                  behavior,
                  "NodeChecks",
                  nodeChecks()));
      id = transport.put("/v1/session/create", body).json().get("ID").text();
    }
  }

  /// A failed node ends its sessions before their TTL, and the holder may not notice that. That is
  /// safe only if the lock delay covers the rest of the TTL. With several agents, the lock must
  /// outlive the one that created the session.
  private List<String> nodeChecks() {
    boolean covered = settings.lockDelay().compareTo(settings.ttl()) >= 0;
    return covered && !transport.hasSeveralAgents() ? List.of("serfHealth") : List.of();
  }

  /// Renews the session and waits until the target changes or the next renewal is due, but never
  /// beyond the TTL.
  ///
  /// @return the index for the next call; empty if the lock is lost
  OptionalLong monitor(long index) {
    if (remaining().isNegative() || !renew(limit(renewalInterval()))) {
      return OptionalLong.empty();
    }
    Duration waitLimit = limit(renewalInterval().multipliedBy(2));
    try {
      Agents.Response response =
          transport
              .vital()
              .await(
                  target,
                  BlockingQuery.afterIndex(index, renewalInterval()),
                  waitLimit,
                  Duration.ZERO);
      return holds(response) ? OptionalLong.of(response.index()) : OptionalLong.empty();
    } catch (ConsulException e) {
      if (!e.isOverload()) {
        throw e;
      }
      // The session is alive, and waiting for the servers must not delay its next renewal.
      transport.pause(renewalInterval().minusNanos(System.nanoTime() - renewedNanos));
      return OptionalLong.of(index);
    }
  }

  /// Returns the time, or the rest of the TTL if that is shorter.
  Duration limit(Duration time) {
    return Collections.min(List.of(time, remaining()));
  }

  /// Releases the lock and destroys the session in a job, which continues during an outage. Waits
  /// up to the client's timeout for it.
  ///
  /// @param awaitsAgent false to stop waiting at the first failure
  void end(Background background, boolean awaitsAgent) {
    if (id.isEmpty()) {
      return;
    }
    CountDownLatch settled = new CountDownLatch(1);
    background.run(
        "release",
        () -> {
          background.cleanUp(
              () -> keepEnding(background, awaitsAgent ? () -> {} : settled::countDown));
          settled.countDown();
        });
    try {
      // After the time, the job continues and reports its own errors.
      settled.await(TimeUnit.NANOSECONDS.convert(transport.timeout()), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void keepEnding(Background background, Runnable onFailure) {
    long startNanos = System.nanoTime();
    Duration limit = settings.ttl().plus(RELEASE_BEYOND_TTL);
    Backoff backoff = new Backoff(RETRIES);
    while (true) {
      try {
        transport.vital().retryDuring(backoff.isFailing() ? Duration.ZERO : RETRIES, this::endOnce);
        return;
      } catch (ConsulException e) {
        if (!e.isTransient() || Agents.rest(limit, startNanos).isNegative()) {
          throw e.explained("cannot release the lock " + key());
        }
        if (backoff.record(e)) {
          background.report(e.explained("still releasing the lock " + key()));
        }
        onFailure.run();
        transport.pause(backoff.next(e));
      }
    }
  }

  /// Releases the lock first, because destroying its session would start the lock delay.
  private boolean endOnce() {
    try {
      release();
    } catch (RuntimeException e) {
      if (!(e instanceof ConsulException failure && failure.isTransient())) {
        destroy();
      }
      throw e;
    }
    destroy();
    return true;
  }

  private void destroy() {
    transport.vital().put("/v1/session/destroy/" + id, Agents.NO_BODY).requireOk();
  }

  private boolean renew(Duration timeout) {
    long sent = System.nanoTime();
    Agents.Response response =
        transport.vital().sendRepeatable("PUT", "/v1/session/renew/" + id, Agents.NO_BODY, timeout);
    if (response.status() == 404) {
      return false;
    }
    response.requireOk();
    renewedNanos = sent;
    return true;
  }
}

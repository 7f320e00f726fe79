package org.consulkv.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;

/// The session of one acquisition of a lock or a permit. A subclass knows the layout of the keys.
///
/// Threading: used by the thread that acquires the lock, and then by its monitor; any thread may
/// read or end it.
abstract class LockSession {
  private static final Duration RETRIES = Duration.ofSeconds(1);

  final Transport transport;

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
  LockSession(Transport transport, String target, String behavior, Locks.Settings settings) {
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
  abstract boolean holds(Transport.Response response);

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

  /// Repeats a step briefly while its agent fails.
  <T> T retry(Supplier<T> step) {
    return transport.retryDuring(RETRIES, step);
  }

  /// If the response is lost, the new session holds nothing and expires.
  void renewOrCreate() {
    if (id.isEmpty() || !renew(transport.timeout())) {
      renewedNanos = System.nanoTime();
      byte[] body =
          Json.write(
              Map.of(
                  "Name",
                  "Java client lock",
                  "TTL",
                  Transport.format(settings.ttl()),
                  "LockDelay",
                  Transport.format(settings.lockDelay()),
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
    Transport.Response response =
        transport.await(target, index, renewalInterval(), limit(renewalInterval().multipliedBy(2)));
    return holds(response) ? OptionalLong.of(response.index()) : OptionalLong.empty();
  }

  /// Returns the time, or the rest of the TTL if that is shorter.
  Duration limit(Duration time) {
    return Collections.min(List.of(time, remaining()));
  }

  /// Releases the lock first, because destroying its session would start the lock delay.
  void end() {
    if (id.isEmpty()) {
      return;
    }
    try {
      retry(() -> {
        release();
        return true;
      });
    } catch (ConsulException e) {
      // A single agent that has not answered would only delay the caller again.
      if (e.status() != 0 || transport.hasSeveralAgents()) {
        destroy();
      }
      throw e;
    }
    destroy();
  }

  private void destroy() {
    retry(() -> transport.put("/v1/session/destroy/" + id, Transport.NO_BODY)).requireOk();
  }

  private boolean renew(Duration timeout) {
    long sent = System.nanoTime();
    Transport.Response response =
        transport.sendRepeatable("PUT", "/v1/session/renew/" + id, Transport.NO_BODY, timeout);
    if (response.status() == 404) {
      return false;
    }
    response.requireOk();
    renewedNanos = sent;
    return true;
  }
}

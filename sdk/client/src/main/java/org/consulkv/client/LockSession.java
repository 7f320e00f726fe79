package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// The session of one acquisition of a lock.
///
/// Threading: used by the thread that acquires the lock, and then by its monitor; any thread may
/// read or end it.
final class LockSession {
  /// The flags by which `consul lock` and Consul's Go client recognize a lock.
  private static final String FLAGS = "?flags=3304740253564472344";

  private final Transport transport;
  private final String path;
  private final Locks.Settings settings;
  private volatile String id = "";

  /// When the last successful renewal was sent. The server's TTL started later.
  private volatile long renewedNanos;

  LockSession(Transport transport, String path, Locks.Settings settings) {
    this.transport = transport;
    this.path = path;
    this.settings = settings;
  }

  String id() {
    return id;
  }

  String path() {
    return path;
  }

  Duration renewalInterval() {
    return settings.ttl().dividedBy(3);
  }

  /// The time for which the session certainly does not expire; negative afterwards.
  Duration remaining() {
    return settings.ttl().minusNanos(System.nanoTime() - renewedNanos);
  }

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

  void acquire() {
    transport
        .put(path + FLAGS + "&details&acquire=" + id, settings.value().getBytes(UTF_8))
        .requireOk();
  }

  /// Renews the session and waits until the key changes or the next renewal is due, but never
  /// beyond the TTL.
  ///
  /// @return the index for the next call; empty if the lock is lost
  OptionalLong monitor(long index) {
    if (remaining().isNegative() || !renew(limit(renewalInterval()))) {
      return OptionalLong.empty();
    }
    Transport.Response response =
        transport.await(path, index, renewalInterval(), limit(renewalInterval().multipliedBy(2)));
    return Kv.entry(response).flatMap(KvEntry::session).equals(Optional.of(id))
        ? OptionalLong.of(response.index())
        : OptionalLong.empty();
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
      transport.put(path + FLAGS + "&release=" + id, settings.value().getBytes(UTF_8)).requireOk();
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
    transport.put("/v1/session/destroy/" + id, Transport.NO_BODY).requireOk();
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

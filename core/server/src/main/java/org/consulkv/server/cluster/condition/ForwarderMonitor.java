package org.consulkv.server.cluster.condition;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.consulkv.base.text.FoldedName;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.peer.ServerClient;

/// Finds the time in which another server could not forward renewals to this leader, and reports it
/// to the [ExpiryGuard] (ADR 0880). While something can expire, the leader asks each server for its
/// report once a second:
///
/// - An answer has the time that the server itself has missed.
/// - A call that stays open shows a server that is frozen, and may hold its clients' renewals. A
///   lost machine looks the same, so only the first [#MAX_SILENCE] after its last answer count.
/// - A call that fails at once shows a server that is down. Its clients get errors at once too, and
///   can use another server, so no time is missed.
///
/// A server that gossip does not list as alive is asked only during such a silence. Otherwise each
/// new leader would wait for a machine that was lost long ago.
///
/// Threading: guarded by its own lock. Answers arrive on any thread, and do not take it.
public final class ForwarderMonitor {
  /// A server reports missed time that has ended at most this long ago. It covers one interval.
  public static final Duration REPORTED_AGE = Duration.ofSeconds(1);

  static final Duration MAX_SILENCE = Duration.ofSeconds(30);

  /// Every second tick of the guard, also if the first was a little late.
  private static final Duration INTERVAL = Duration.ofMillis(900);

  private final String self;
  private final ClusterMembers pool;
  private final ServerClient calls;
  private final ExpiryGuard guard;
  private final Clock clock;

  /// By node id.
  private final Map<String, Forwarder> forwarders = new LinkedHashMap<>();

  private volatile boolean haveServersChanged;
  private boolean leads;

  private static final class Forwarder {
    private ClusterMember member;
    private boolean isAlive;
    private CompletableFuture<?> call = CompletableFuture.completedFuture(null);
    private long askedNanos;

    /// The start of the first call after its last answer.
    private long silentSinceNanos;

    Forwarder(ClusterMember member, long askedNanos) {
      this.member = member;
      this.askedNanos = askedNanos;
    }

    boolean hasAnswered() {
      return call.state() == Future.State.SUCCESS;
    }
  }

  /// @param self this server's node id
  public ForwarderMonitor(
      String self, ClusterMembers pool, ServerClient calls, ExpiryGuard guard, Clock clock) {
    this.self = self;
    this.pool = pool;
    this.calls = calls;
    this.guard = guard;
    this.clock = clock;
    pool.onServerChange(() -> haveServersChanged = true);
    guard.onTick(this::tick);
  }

  /// Starts when this server becomes the leader.
  public synchronized void start() {
    leads = true;
    haveServersChanged = true;
  }

  public synchronized void stop() {
    leads = false;
    forwarders.clear();
  }

  /// Takes the report of a client agent, which the leader cannot call. Visits all members.
  ///
  /// @throws ApiException unless the node is a client agent
  void clientAgentMissed(String node, Duration missed) {
    if (pool.members().stream()
        .noneMatch(it -> it.server().isEmpty() && FoldedName.same(it.name(), node))) {
      throw new ApiException(
          ErrorKind.CONFLICT, "the leader knows no client agent with this node name");
    }
    guard.missed(missed);
  }

  private synchronized void tick() {
    if (!leads) {
      return;
    }
    long nowNanos = clock.nanos();
    if (haveServersChanged) {
      haveServersChanged = false;
      readServers(nowNanos);
    }
    for (Forwarder server : List.copyOf(forwarders.values())) {
      boolean isAwaited =
          !server.hasAnswered() && nowNanos - server.silentSinceNanos < MAX_SILENCE.toNanos();
      Duration sinceCall = Duration.ofNanos(nowNanos - server.askedNanos);
      if (!server.isAlive && !isAwaited) {
        forwarders.remove(server.member.id());
      } else if (server.call.isDone() && sinceCall.compareTo(INTERVAL) >= 0) {
        ask(server, nowNanos);
      } else if (!server.call.isDone() && isAwaited) {
        guard.missed(sinceCall);
      }
    }
  }

  private void readServers(long nowNanos) {
    forwarders.values().forEach(server -> server.isAlive = false);
    for (ClusterMember member : pool.members()) {
      if (member.isAlive() && member.server().isPresent() && !member.id().equals(self)) {
        Forwarder server =
            forwarders.computeIfAbsent(
                member.id(), _ -> new Forwarder(member, nowNanos - INTERVAL.toNanos()));
        server.member = member;
        server.isAlive = true;
      }
    }
  }

  private void ask(Forwarder server, long nowNanos) {
    if (server.hasAnswered()) {
      server.silentSinceNanos = nowNanos;
    }
    server.askedNanos = nowNanos;
    server.call =
        AsyncErrors.attempt(() -> calls.report(server.member))
            .thenAccept(report -> {
              if (report.missed().isPositive()) {
                guard.missed(report.missed());
              }
            });
  }
}

package org.consulkv.server.cluster.autopilot;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.state.autopilot.AutopilotConfig;

/// Decides the next change of the Raft group. There is one change at a time, and each is based on
/// the current status of all servers.
///
/// A failed server keeps its vote until another one has replaced it, so that it counts for
/// majorities as soon as it returns. The number of voters therefore never falls below three or
/// `bootstrap_expect`. A voter that is configured as a read replica loses its vote if the others
/// still have a majority; if it is the leader, it first transfers leadership.
///
/// A failed read replica stays until another one is alive. The replicas may have been promoted, and
/// a server that starts asks the members of its group about that before it votes.
///
/// Threading: stateless.
final class VoterPlan {
  /// Failed servers are not removed if fewer voters than this would remain.
  private static final int MIN_VOTERS = 3;

  private VoterPlan() {}

  /// A server in the pool or in the Raft group.
  ///
  /// @param voter false for a read replica
  /// @param usable whether it answered the last call, is not degraded, and belongs to no other
  ///   cluster
  /// @param unchanged time since it last started or stopped answering, or its condition changed
  record Candidate(
      String id, String host, Status status, boolean voter, boolean usable, Duration unchanged) {
    private boolean alive() {
      return status == Status.ALIVE && usable;
    }
  }

  /// A change of the Raft group.
  sealed interface Step {
    String id();

    /// A message for the log.
    default String description() {
      return switch (this) {
        case Put put when put.peer().voter() -> "adding server to the Raft group as a voter";
        case Put _ -> "adding server to the Raft group as a read replica";
        case Remove remove -> "removing server from the Raft group: " + remove.reason();
        case TransferLeadership _ -> "transferring leadership because a read replica must not lead";
      };
    }

    /// Adds a server, or changes whether it has a vote.
    record Put(Peer peer) implements Step {
      @Override
      public String id() {
        return peer.id();
      }
    }

    record Remove(String id, String reason) implements Step {}

    record TransferLeadership(String id) implements Step {}
  }

  /// @param self the leader's id
  /// @param expect the greatest `bootstrap_expect` of all servers
  static Optional<Step> next(
      String self,
      List<Peer> peers,
      List<Candidate> candidates,
      int expect,
      AutopilotConfig config) {
    Map<String, Peer> inRaft = new TreeMap<>();
    peers.forEach(peer -> inRaft.put(peer.id(), peer));
    Map<String, Candidate> inPool = new TreeMap<>();
    candidates.forEach(candidate -> inPool.put(candidate.id(), candidate));
    return toAdd(self, inRaft, inPool, expect, config)
        .or(() -> toRemove(self, inRaft, inPool, expect, config))
        .or(() -> toTransferLeadership(self, inRaft, inPool));
  }

  private static Optional<Step> toAdd(
      String self,
      Map<String, Peer> inRaft,
      Map<String, Candidate> inPool,
      int expect,
      AutopilotConfig config) {
    boolean bootstrapping = voters(inRaft) < expect;
    return inPool.values().stream()
        .filter(Candidate::alive)
        .filter(candidate -> {
          Peer peer = inRaft.get(candidate.id());
          if (peer == null || !peer.voter()) {
            return peer == null || candidate.voter();
          }
          return !candidate.voter()
              && !peer.id().equals(self)
              && keepsMajority(inRaft, inPool, peer);
        })
        .filter(candidate ->
            (bootstrapping && candidate.voter())
                || candidate.unchanged().compareTo(config.serverStabilizationTime()) >= 0)
        .max(Comparator.comparing(Candidate::voter).thenComparing(Candidate::unchanged))
        .map(candidate ->
            new Step.Put(new Peer(candidate.id(), candidate.host(), candidate.voter())));
  }

  private static Optional<Step> toRemove(
      String self,
      Map<String, Peer> inRaft,
      Map<String, Candidate> inPool,
      int expect,
      AutopilotConfig config) {
    for (Peer peer : inRaft.values()) {
      if (peer.id().equals(self)) {
        continue;
      }
      Candidate candidate = inPool.get(peer.id());
      if (candidate == null || candidate.status() == Status.ALIVE) {
        continue; // not observed yet, or alive
      }
      boolean gone = candidate.status() == Status.LEFT || candidate.status() == Status.REAPED;
      if (gone && keepsMajority(inRaft, inPool, peer)) {
        return Optional.of(new Step.Remove(peer.id(), "it has left"));
      }
      boolean failed =
          candidate.status() == Status.FAILED
              && candidate.unchanged().compareTo(config.serverStabilizationTime()) >= 0;
      if (failed
          && config.cleanupDeadServers()
          && (peer.voter()
              ? isReplaced(inRaft, inPool, expect, config)
              : hasReplica(inRaft, inPool))) {
        return Optional.of(new Step.Remove(peer.id(), "it has failed and was replaced"));
      }
    }
    return Optional.empty();
  }

  private static Optional<Step> toTransferLeadership(
      String self, Map<String, Peer> inRaft, Map<String, Candidate> inPool) {
    Peer own = inRaft.get(self);
    Candidate configured = inPool.get(self);
    if (own == null
        || configured == null
        || configured.voter()
        || !keepsMajority(inRaft, inPool, own)) {
      return Optional.empty();
    }
    return inPool.values().stream()
        .filter(candidate -> candidate.alive() && candidate.voter())
        .map(candidate -> inRaft.get(candidate.id()))
        .filter(peer -> peer != null && peer.voter())
        .findFirst()
        .map(peer -> new Step.TransferLeadership(peer.id()));
  }

  /// Whether there are enough other voters that are alive.
  private static boolean isReplaced(
      Map<String, Peer> inRaft, Map<String, Candidate> inPool, int expect, AutopilotConfig config) {
    long least = Math.max(Math.max(MIN_VOTERS, expect), config.minQuorum());
    return Long.compareUnsigned(alive(inRaft, inPool, null), least) >= 0;
  }

  private static boolean hasReplica(Map<String, Peer> inRaft, Map<String, Candidate> inPool) {
    return inRaft.values().stream()
        .filter(peer -> !peer.voter())
        .map(peer -> inPool.get(peer.id()))
        .anyMatch(candidate -> candidate != null && candidate.alive());
  }

  private static boolean keepsMajority(
      Map<String, Peer> inRaft, Map<String, Candidate> inPool, Peer without) {
    long left = voters(inRaft) - (without.voter() ? 1 : 0);
    return alive(inRaft, inPool, without.id()) > left / 2;
  }

  private static long alive(
      Map<String, Peer> inRaft,
      Map<String, Candidate> inPool,
      @org.jspecify.annotations.Nullable String without) {
    return inRaft.values().stream()
        .filter(Peer::voter)
        .filter(peer -> !peer.id().equals(without))
        .map(peer -> inPool.get(peer.id()))
        .filter(candidate -> candidate != null && candidate.alive())
        .count();
  }

  private static long voters(Map<String, Peer> inRaft) {
    return inRaft.values().stream().filter(Peer::voter).count();
  }
}

package org.consulkv.server.cluster.autopilot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.server.engine.peer.ChecksumReport;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ServerClient;
import org.consulkv.server.engine.peer.ServerReport;
import org.consulkv.state.Checksum;
import org.consulkv.state.StateVersion;

/// A Raft group and the servers' answers, as the test wants them.
final class FakeServers implements LogMembership, ServerClient {
  static final long TERM = 3;

  final Map<String, Peer> peers = new LinkedHashMap<>();
  final Map<String, String> clusters = new LinkedHashMap<>();
  final Map<String, List<Checksum>> checksums = new LinkedHashMap<>();
  final Map<String, Long> storeCapacities = new LinkedHashMap<>();
  final Map<String, CompletableFuture<Void>> delays = new LinkedHashMap<>();
  final Set<String> otherRelease = new TreeSet<>();
  final Set<String> silent = new TreeSet<>();
  final List<String> changes = new ArrayList<>();
  final Set<String> adopted = new TreeSet<>();
  Duration lastContact = Duration.ofMillis(20);
  long lag;
  LogStatus.Role role = LogStatus.Role.LEADER;
  boolean refusesChanges;
  private final String leader;

  FakeServers(String leader, String... others) {
    this.leader = leader;
    peers.put(leader, new Peer(leader, leader + ":8300", true));
    for (String other : others) {
      peers.put(other, new Peer(other, other + ":8300", true));
    }
  }

  LogStatus status() {
    return new LogStatus(
        leader,
        role,
        Optional.of(leader),
        List.copyOf(peers.values()),
        0,
        TERM,
        1000,
        TERM,
        1000,
        1000,
        0,
        0,
        0,
        Duration.ZERO);
  }

  @Override
  public CompletableFuture<ServerReport> report(ClusterMember server) {
    if (silent.contains(server.name())) {
      return CompletableFuture.failedFuture(new IllegalStateException("no answer"));
    }
    var report =
        new ServerReport(
            server.id(),
            TERM,
            1000 - lag,
            lastContact,
            leader,
            clusters.getOrDefault(server.name(), ""),
            "",
            3,
            storeCapacities.getOrDefault(server.name(), 0L),
            StateVersion.latest(),
            Duration.ZERO,
            Duration.ZERO);
    return CompletableFuture.completedFuture(report);
  }

  @Override
  public CompletableFuture<List<String>> backups(ClusterMember server) {
    return ServerClient.none().backups(server);
  }

  @Override
  public CompletableFuture<ChecksumReport> checksums(ClusterMember server) {
    return checksums.containsKey(server.name())
        ? CompletableFuture.completedFuture(
                new ChecksumReport(
                    checksums.get(server.name()), !otherRelease.contains(server.name())))
            .thenCombine(
                delays.getOrDefault(server.name(), CompletableFuture.completedFuture(null)),
                (report, _) -> report)
        : CompletableFuture.failedFuture(new IllegalStateException("no answer"));
  }

  @Override
  public CompletableFuture<Void> adopt(ClusterMember server) {
    adopted.add(server.name());
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> put(Peer peer) {
    if (refusesChanges) {
      return CompletableFuture.failedFuture(new IllegalStateException("refused"));
    }
    changes.add((peer.voter() ? "+" : "~") + peer.id());
    peers.put(peer.id(), peer);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> remove(String id) {
    changes.add("-" + id);
    peers.remove(id);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> transferLeadership(String id) {
    changes.add("^" + id);
    return CompletableFuture.completedFuture(null);
  }
}

package org.consulkv.server.engine.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.peer.ServerClient;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateVersion;
import org.consulkv.state.store.CommandCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises the version of the state before a command that needs a later one. It first checks that
/// all servers support that version: a server of an older release would have to stop at the
/// command.
///
/// Threading: thread-safe.
public final class StateUpgrade {
  private static final Logger LOG = LoggerFactory.getLogger(StateUpgrade.class);

  private final ReplicatedLog<Outcome> log;
  private final Supplier<Snapshot> state;
  private final LeaderRetry leaderWait;
  private final ClusterMembers pool;
  private final ServerClient calls;

  public StateUpgrade(
      ReplicatedLog<Outcome> log,
      Supplier<Snapshot> state,
      LeaderRetry leaderWait,
      ClusterMembers pool,
      ServerClient calls) {
    this.log = log;
    this.state = state;
    this.leaderWait = leaderWait;
    this.pool = pool;
    this.calls = calls;
  }

  /// Logs the version of a new cluster's state when this server becomes the leader. It is the first
  /// one, so that all releases can join, and read its data until it uses a later feature.
  public void start() {
    if (state.get().isNew()) {
      var _ = log.propose(CommandCodec.encode(new Command.RaiseVersion(StateVersion.FIRST)));
    }
  }

  /// Whether the command needs a later version than the state has.
  boolean isRequiredFor(Command command) {
    return command.requiredVersion() > state.get().version();
  }

  /// Completes when the state has this version. Fails with an [ApiException] that names a server
  /// which does not support it.
  CompletableFuture<Void> raise(int version) {
    if (version <= state.get().version()) {
      return CompletableFuture.completedFuture(null);
    }
    return requireServers(version)
        .thenCompose(_ ->
            leaderWait.call(
                CallerId.SYSTEM,
                () -> log.propose(CommandCodec.encode(new Command.RaiseVersion(version)))))
        .thenRun(() ->
            LOG.atInfo()
                .addKeyValue("version", version)
                .log("raised the state version, servers of older releases can no longer join"));
  }

  /// Asks all members of the Raft group, and the servers in the pool that may join it.
  private CompletableFuture<Void> requireServers(int version) {
    LogStatus status = log.status();
    if (version > StateVersion.latest()) {
      return CompletableFuture.failedFuture(
          unsupported(status.id(), StateVersion.latest(), version));
    }
    List<ClusterMember> servers =
        pool.members().stream().filter(member -> member.server().isPresent()).toList();
    List<CompletableFuture<Void>> answers = new ArrayList<>();
    for (Peer peer : status.peers()) {
      if (!peer.id().equals(status.id())) {
        Optional<ClusterMember> server =
            servers.stream().filter(member -> member.id().equals(peer.id())).findFirst();
        answers.add(
            server
                .map(member -> require(version, member))
                .orElseGet(() -> CompletableFuture.failedFuture(notAnswering(peer.id()))));
      }
    }
    for (ClusterMember server : servers) {
      boolean member = status.peers().stream().anyMatch(peer -> peer.id().equals(server.id()));
      if (!member && server.isAlive()) {
        answers.add(require(version, server));
      }
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Void> require(int version, ClusterMember server) {
    return calls
        .report(server)
        .exceptionallyCompose(_ -> CompletableFuture.failedFuture(notAnswering(server.name())))
        .thenCompose(report ->
            report.stateVersion() >= version
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(
                    unsupported(server.name(), report.stateVersion(), version)));
  }

  private static ApiException notAnswering(String server) {
    return refused(
        "server "
            + server
            + " does not answer and may run an older release; start it, or remove it from the"
            + " cluster");
  }

  private static ApiException unsupported(String server, int known, int needed) {
    return refused(
        "server "
            + server
            + " runs an older release (state version "
            + known
            + ", needed is "
            + needed
            + "); upgrade it first");
  }

  private static ApiException refused(String reason) {
    return new ApiException(ErrorKind.REFUSED, "this cannot be written yet: " + reason);
  }
}

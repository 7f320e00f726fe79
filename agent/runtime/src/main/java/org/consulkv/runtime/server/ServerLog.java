package org.consulkv.runtime.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.api.LimitConfig;
import org.consulkv.consensus.InMemoryLog;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.storage.LogRecovery;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.directory.DataDirectory;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.membership.ServerInfo;
import org.consulkv.membership.pool.VerifiedServers;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.DurableLog;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.StateMachine;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.runtime.bootstrap.BootstrapLog;
import org.consulkv.runtime.bootstrap.ClusterRpc;
import org.consulkv.runtime.bootstrap.ClusterStateFile;
import org.consulkv.runtime.bootstrap.PeersFile;
import org.consulkv.runtime.bootstrap.RecoveryDetector;
import org.consulkv.runtime.driver.LogFactory;
import org.consulkv.runtime.reload.ReloadableConfig;
import org.consulkv.state.Outcome;

/// The replicated log of this server: in memory with `-dev`, otherwise on disk. The log on disk may
/// have to wait for the cluster's bootstrap.
///
/// @param file the identity of this server's cluster
/// @param bootstrap the log on disk; empty for a log in memory
/// @param opened completes when the files are loaded, or fails with an [AgentException]
/// @param recovery detects that the cluster was recovered without this server; empty for a log in
///   memory
record ServerLog(
    ReplicatedLog<Outcome> log,
    ClusterStateFile file,
    Optional<BootstrapLog<Outcome>> bootstrap,
    CompletableFuture<Void> opened,
    Optional<RecoveryDetector> recovery) {
  /// Limit for the length of a key, which is part of a request's head.
  private static final int KEY_BYTES = 1 << 20;

  /// Returns while the files are still being loaded.
  ///
  /// @param fatal receives the error that stopped the log permanently
  /// @param rpc for calls to other servers
  /// @param observer receives the log's events for metrics
  /// @throws AgentException if the port is in use, or the directory cannot be used
  static ServerLog open(
      AgentConfig config,
      ReloadableConfig reloadable,
      AgentDependencies dependencies,
      LogFactory logs,
      StateMachine<Outcome> store,
      Consumer<? super Throwable> fatal,
      VerifiedServers servers,
      RpcMethods rpcMethods,
      RpcClient rpc,
      RaftObserver observer) {
    String nodeId = dependencies.identity().nodeId();
    Peer self = new Peer(nodeId, ServerNode.advertised(config), true);
    if (config.role().dev()) {
      InMemoryLog<Outcome> log =
          new InMemoryLog<>(nodeId, self.address(), store, fatal, logLimits(config.limits()));
      ClusterStateFile file =
          ClusterStateFile.inMemory(dependencies.randomSource().uuid().toString());
      return new ServerLog(
          log, file, Optional.empty(), CompletableFuture.completedFuture(null), Optional.empty());
    }
    JavaUpdate.warnIfOutdated();
    DataDirectory directory = dependencies.identity().directory().orElseThrow();
    directory.protectRaft();
    ClusterStateFile file = ClusterStateFile.in(directory.raft());
    if (config.role().canBootstrapAlone()) {
      boolean _ = file.adopt(dependencies.randomSource().uuid().toString());
    }
    PeersFile.in(directory.raft())
        .apply(members -> {
          LogRecovery.rewrite(
              settings(config, reloadable, nodeId, directory, List.of(), RaftObserver.NONE),
              members);
          file.recover(members);
        });
    file.recovered();
    file.requireCurrent();
    RecoveryDetector recovery =
        RecoveryDetector.of(
            file,
            new ClusterRpc(rpc, servers, file),
            dependencies.timers(),
            dependencies.resources().blocking(),
            reason -> fatal.accept(new AgentException(reason)));
    ClusterRpc.addIdentityMethod(rpcMethods, file, recovery);
    // A read replica starts as a non-voter, or it would start an election before it is a member.
    List<Peer> replica =
        config.role().readReplica() ? List.of(new Peer(nodeId, self.address(), false)) : List.of();
    boolean first = config.role().canBootstrapAlone() || file.isBootstrapping();
    List<Peer> members = first ? List.of(self) : replica;
    RatisLogConfig settings = settings(config, reloadable, nodeId, directory, members, observer);
    try {
      DurableLog<Outcome> raft = logs.start(settings, store, fatal, servers, rpcMethods, recovery);
      // An only voter needs no votes, so it would lead before it learns of a promoted replica.
      List<Peer> peers = raft.status().peers();
      boolean asksReplicas =
          !file.isBootstrapping()
              && peers.size() > 1
              && peers.stream().allMatch(peer -> peer.voter() == peer.id().equals(nodeId));
      BootstrapLog<Outcome> log = BootstrapLog.of(raft, file.isBootstrapping() || asksReplicas);
      if (asksReplicas) {
        recovery.whenConfirmed(log::serve);
      }
      log.onLeadership(leads -> {
        if (leads && file.cluster().isEmpty()) { // written by a release without cluster identities
          boolean _ = file.adopt(dependencies.randomSource().uuid().toString());
        }
      });
      recovery.start(
          () -> otherServers(nodeId, servers.servers(), log.rawStatus()),
          peers.stream()
              .filter(peer -> !peer.voter())
              .flatMap(peer -> peer.socketAddress().stream())
              .toList());
      servers.onChange(recovery::compareSoon);
      CompletableFuture<Void> opened =
          raft.opened()
              .exceptionallyCompose(failure ->
                  CompletableFuture.failedFuture(
                      AsyncErrors.cause(failure) instanceof IOException e
                          ? notOpened(e)
                          : failure));
      return new ServerLog(log, file, Optional.of(log), opened, Optional.of(recovery));
    } catch (IOException e) {
      throw notOpened(e);
    }
  }

  private static AgentException notOpened(IOException cause) {
    return new AgentException(
        "Failed to start Consul server: Failed to start Raft: " + cause.getMessage(), cause);
  }

  /// The addresses of the other servers: those in the pool, and members of the log that the pool
  /// does not know.
  private static List<InetSocketAddress> otherServers(
      String self, List<ServerInfo> pool, LogStatus log) {
    Map<String, InetSocketAddress> others = new HashMap<>();
    for (Peer peer : log.peers()) {
      peer.socketAddress().ifPresent(address -> others.put(peer.id(), address));
    }
    pool.forEach(server -> others.put(server.id(), server.address()));
    others.remove(self);
    return others.values().stream().distinct().toList();
  }

  private static RatisLogConfig settings(
      AgentConfig config,
      ReloadableConfig reloadable,
      String nodeId,
      DataDirectory directory,
      List<Peer> members,
      RaftObserver observer) {
    return new RatisLogConfig(
        nodeId,
        new InetSocketAddress(config.addresses().bind(), config.ports().server()),
        directory.raft(),
        members,
        true,
        config.raft().multiplier(),
        config.raft().preVote(),
        reloadable::snapshots,
        logLimits(config.limits()),
        reloadable::tls,
        reloadable.rpcLimits(),
        observer);
  }

  /// The status of the log itself, even while it rejects commands during the bootstrap.
  LogStatus rawStatus() {
    return bootstrap.map(BootstrapLog::rawStatus).orElseGet(log::status);
  }

  void close() {
    recovery.ifPresent(RecoveryDetector::close);
    log.close();
  }

  /// Allows the longest command that the request limits permit: a value or a transaction, and its
  /// key.
  private static LogLimits logLimits(LimitConfig limits) {
    long longest = Math.max(limits.kvMaxValueSize(), limits.txnMaxReqLen()) + KEY_BYTES;
    return longest <= LogLimits.DEFAULT_COMMAND_BYTES
        ? LogLimits.DEFAULT
        : LogLimits.DEFAULT.withCommandBytes((int) longest);
  }
}

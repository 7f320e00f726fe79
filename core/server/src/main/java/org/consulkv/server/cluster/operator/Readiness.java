package org.consulkv.server.cluster.operator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.Startup;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;

/// Whether a server has its place in the Raft group and all acknowledged writes, so that a rolling
/// restart may stop the next one.
///
/// @param description has no names or paths, because everybody may read it
public record Readiness(boolean ready, String description) {
  static final Readiness READY = new Readiness(true, "ready");
  static final Readiness NOT_A_MEMBER = not("this server is not a member of the Raft group");
  static final Readiness NO_VOTE = not("this server has no vote yet");
  static final Readiness NO_LEADER = not("this server knows no leader");
  static final Readiness NOT_CURRENT =
      not("this server is behind the leader, or no majority confirms the leader");
  static final Readiness OLD_STATE =
      not(
          "the state version is below 5; if the leader runs release 2.3, run \"consul operator"
              + " upgrade finalize\" there");
  static final Readiness NO_TOKENS = not("the tokens of the new cluster do not exist yet");

  private static Readiness not(String reason) {
    return new Readiness(false, reason);
  }

  private static Readiness of(Startup startup) {
    return not("this server is " + startup.description());
  }

  /// The readiness of this server. It is public, because probes have no token.
  ///
  /// @param awaitsTokens whether the agent still has to create or receive the cluster's first
  ///   tokens
  public record Probe(boolean awaitsTokens) implements Action<Readiness> {
    @Override
    public boolean usesState() {
      return false;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<Readiness> run(Context context) {
      boolean isOld = context.store().snapshot().isOfOldRelease(); // no read barrier would pass
      return context
          .capability(RaftOperations.class)
          .readiness(isOld ? () -> completedFuture(null) : context.reads()::catchUp)
          .thenApply(readiness -> readiness.ready() && isOld ? OLD_STATE : readiness)
          .thenApply(readiness -> readiness.ready() && awaitsTokens ? NO_TOKENS : readiness);
    }
  }

  /// A server that has just started knows only an old commit index, so its own status cannot show
  /// that it is current. A read barrier does.
  ///
  /// A degraded leader stays ready while no other server is healthy. Otherwise load balancers would
  /// turn a cluster that still answers, or a sole server, into an outage.
  ///
  /// @param readReplica whether the server is configured to have no vote
  static CompletableFuture<Readiness> of(
      LogStatus status,
      boolean readReplica,
      LogHealth health,
      Supplier<CompletableFuture<Void>> barrier) {
    ServerCondition own = health.condition();
    if (!own.isHealthy()) {
      String reason = "this server is degraded: " + ConditionReport.word(own.cause());
      boolean lastResort =
          status.leads()
              && own.hasValidState()
              && health.peers().values().stream().noneMatch(ServerCondition::isHealthy);
      return lastResort
          ? barrier.get().handle((_, failure) -> new Readiness(failure == null, reason))
          : completedFuture(not(reason));
    }
    Startup startup = health.startup();
    if (startup.isLoading()) {
      return completedFuture(of(startup));
    }
    Optional<Peer> self =
        status.peers().stream().filter(peer -> peer.id().equals(status.id())).findFirst();
    if (self.isEmpty()) {
      return completedFuture(NOT_A_MEMBER);
    }
    if (!self.get().voter() && !readReplica) {
      return completedFuture(NO_VOTE);
    }
    if (status.leader().isEmpty()) {
      return completedFuture(NO_LEADER);
    }
    if (!startup.hasState()) {
      return completedFuture(of(startup)); // at once, because the transfer may take minutes
    }
    return barrier.get().handle((_, failure) -> failure == null ? READY : NOT_CURRENT);
  }
}

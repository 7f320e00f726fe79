package org.consulkv.server.operator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.server.access.Permission;
import org.consulkv.server.log.Consistency;
import org.consulkv.server.log.ReadBarrier;
import org.consulkv.server.operation.Action;
import org.consulkv.server.operation.Context;

/// Whether a server has its place in the Raft group and all acknowledged writes, so that a rolling
/// restart may stop the next one.
public enum Readiness {
  READY("ready"),
  NOT_A_MEMBER("this server is not a member of the Raft group"),
  NO_VOTE("this server has no vote yet"),
  NO_LEADER("this server knows no leader"),
  NOT_CURRENT("this server is behind the leader, or no majority confirms the leader"),
  NO_TOKENS("the tokens of the new cluster do not exist yet");

  private final String description;

  Readiness(String description) {
    this.description = description;
  }

  public String description() {
    return description;
  }

  /// The readiness of this server. It is public, because probes have no token.
  ///
  /// @param awaitsTokens whether the agent still has to create or receive the cluster's first
  ///   tokens
  public record Probe(boolean awaitsTokens) implements Action<Readiness> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<Readiness> run(Context context) {
      ReadBarrier reads = context.component(ReadBarrier.class);
      return context
          .component(RaftOperations.class)
          .readiness(() -> reads.barrier(Consistency.CONSISTENT))
          .thenApply(readiness -> readiness == READY && awaitsTokens ? NO_TOKENS : readiness);
    }
  }

  /// A server that has just started knows only an old commit index, so its own status cannot show
  /// that it is current. A read barrier does.
  ///
  /// @param readReplica whether the server is configured to have no vote
  static CompletableFuture<Readiness> of(
      LogStatus status, boolean readReplica, Supplier<CompletableFuture<Void>> barrier) {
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
    return barrier.get().handle((_, failure) -> failure == null ? READY : NOT_CURRENT);
  }
}

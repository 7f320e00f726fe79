package org.consulkv.consensus.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.consulkv.base.time.Durations;
import org.consulkv.consensus.batch.Batcher;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.jspecify.annotations.Nullable;

/// Changes the members of the Raft group, one server at a time. A change is rejected if the
/// configuration has changed since it was read.
///
/// A change of role removes the server and adds it again. If the second step fails, autopilot adds
/// the server like any other that is missing.
///
/// Threading: thread-safe. Futures complete on threads that may start the next change.
public final class RatisMembership<R> implements LogMembership {
  /// Entries in flight get this much time to commit before leadership is transferred.
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(1);

  /// Commands wait at most this long for the new leader, regardless of how many followers are
  /// tried.
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

  /// Limits each step of a handover that does not wait for the old leader's disk.
  private static final Duration HANDOVER_TIMEOUT = Duration.ofMillis(700);

  private static final String LAST_VOTER = "cannot remove the last voter";
  private static final String IN_PROGRESS =
      "another change of the Raft members or of the leader is in progress";

  private final Supplier<@Nullable RatisNode<R>> node;
  private final Batcher<R> batcher;

  /// The change in progress; guarded by this object's lock.
  private @Nullable Running running;

  /// A change of an earlier leadership blocks no other, even if Ratis has not ended it.
  private record Running(RatisNode<?> leader, long term) {}

  /// @param node returns the running server; null if there is none
  /// @param batcher paused while leadership is transferred
  public RatisMembership(Supplier<@Nullable RatisNode<R>> node, Batcher<R> batcher) {
    this.node = node;
    this.batcher = batcher;
  }

  @Override
  public CompletableFuture<Void> put(Peer peer) {
    return alone(leader -> put(leader, peer));
  }

  /// A server that changes its role is removed first. Otherwise the joint configuration would list
  /// it in both roles, and Ratis cannot start a leader in such a configuration.
  private CompletableFuture<Void> put(RatisNode<R> leader, Peer peer) {
    List<Peer> before = leader.status(0, -1).peers();
    List<Peer> after = without(before, peer.id());
    if (!peer.voter() && peer.id().equals(leader.id())) { // with Ratis, it would continue to lead
      return refuse(
          after.stream().noneMatch(Peer::voter)
              ? LAST_VOTER
              : "the leader must be a voter; transfer leadership first");
    }
    if (before.stream()
        .anyMatch(known -> known.id().equals(peer.id()) && known.voter() != peer.voter())) {
      return change(leader, before, after).thenCompose(_ -> onLeader(still -> put(still, peer)));
    }
    after.add(peer);
    return change(leader, before, after);
  }

  @Override
  public CompletableFuture<Void> remove(String id) {
    return alone(leader -> {
      List<Peer> before = leader.status(0, -1).peers();
      return change(leader, before, without(before, id));
    });
  }

  private static List<Peer> without(List<Peer> peers, String id) {
    List<Peer> others = new ArrayList<>(peers);
    others.removeIf(known -> known.id().equals(id));
    return others;
  }

  private CompletableFuture<Void> change(RatisNode<R> leader, List<Peer> before, List<Peer> after) {
    if (after.equals(before)) {
      return CompletableFuture.completedFuture(null);
    }
    return after.stream().noneMatch(Peer::voter)
        ? refuse(LAST_VOTER)
        : execute(() -> leader.configure(before, after));
  }

  private static CompletableFuture<Void> refuse(String why) {
    return CompletableFuture.failedFuture(new LogException(Reason.REFUSED, why));
  }

  /// Commands that arrive meanwhile wait, and are then refused because this server is no longer the
  /// leader. Entries in flight at the end of leadership would have an unknown outcome.
  @Override
  public CompletableFuture<Void> transferLeadership(String id) {
    return alone(_ -> pauseAndTransfer(id));
  }

  private CompletableFuture<Void> pauseAndTransfer(String id) {
    return batcher
        .pause()
        .completeOnTimeout(null, COMMIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(_ -> onLeader(leader -> transfer(leader, id)))
        .whenComplete((_, _) -> batcher.resume());
  }

  /// Ends this server's term as leader, by a transfer if possible and otherwise by stepping down.
  ///
  /// @param stalled whether the entries in flight cannot commit, and should not be awaited
  public CompletableFuture<Void> endTerm(long term, Optional<String> successor, boolean stalled) {
    return batcher
        .pause()
        .completeOnTimeout(null, stalled ? 0 : COMMIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(_ -> handOver(term, successor.orElse(null)))
        .exceptionallyCompose(_ -> handOver(term, null))
        .whenComplete((_, _) -> batcher.resume());
  }

  private CompletableFuture<Void> handOver(long term, @Nullable String successor) {
    RatisNode<R> leader = node.get();
    return leader != null && leader.leadsIn(term)
        ? execute(() -> leader.transferLeadership(successor, HANDOVER_TIMEOUT))
            .orTimeout(TRANSFER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        : CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Void> transfer(RatisNode<R> leader, String id) {
    LogStatus status = leader.status(0, -1);
    List<String> others =
        status.peers().stream()
            .filter(Peer::voter)
            .map(Peer::id)
            .filter(other -> !other.equals(status.id()))
            .toList();
    if (id.isEmpty()) {
      List<String> reachable =
          leader.reachableFollowers().stream().filter(others::contains).toList();
      Duration timeout = Durations.divide(TRANSFER_TIMEOUT, Math.max(1, reachable.size()));
      return transfer(leader, reachable.iterator(), timeout, "no other voter is reachable");
    }
    if (leader.isDegraded(id)) {
      return refuse(id + " is degraded and cannot lead; run consul doctor");
    }
    return others.contains(id)
        ? execute(() -> leader.transferLeadership(id, TRANSFER_TIMEOUT))
        : refuse(id + " is not another voter of this cluster");
  }

  /// Tries the targets one after the other until leadership was transferred.
  private CompletableFuture<Void> transfer(
      RatisNode<R> leader, Iterator<String> targets, Duration timeout, String lastFailure) {
    if (!targets.hasNext()) {
      return refuse(lastFailure);
    }
    String target = targets.next();
    return execute(() -> leader.transferLeadership(target, timeout))
        .exceptionallyCompose(failure ->
            leader.leads()
                ? transfer(
                    leader,
                    targets,
                    timeout,
                    String.valueOf(AsyncErrors.cause(failure).getMessage()))
                : CompletableFuture.failedFuture(failure));
  }

  @Override
  public synchronized boolean isChanging() {
    RatisNode<R> leader = node.get();
    return leader != null && leader.leads() && isChanging(leader);
  }

  /// A new leader completes the change that its predecessor has begun.
  private boolean isChanging(RatisNode<R> leader) {
    LogStatus status = leader.status(0, -1);
    return new Running(leader, leader.term()).equals(running)
        || leader.voters().size() > 1
        || status.peersIndex() > status.commitIndex();
  }

  /// Runs a change, which may have several steps, unless another one is in progress.
  private CompletableFuture<Void> alone(Function<RatisNode<R>, CompletableFuture<Void>> change) {
    return onLeader(leader -> {
      var started = new Running(leader, leader.term());
      synchronized (this) {
        if (isChanging(leader)) {
          return CompletableFuture.failedFuture(new LogException(Reason.CHANGING, IN_PROGRESS));
        }
        running = started;
      }
      return AsyncErrors.attempt(() -> change.apply(leader)).whenComplete((_, _) -> ended(started));
    });
  }

  private synchronized void ended(Running change) {
    if (change.equals(running)) {
      running = null;
    }
  }

  private CompletableFuture<Void> onLeader(Function<RatisNode<R>, CompletableFuture<Void>> action) {
    RatisNode<R> current = node.get();
    return current != null && current.leads()
        ? action.apply(current)
        : CompletableFuture.failedFuture(
            new LogException(Reason.NO_LEADER, "this server is not the leader"));
  }

  private interface Request {
    CompletableFuture<RaftClientReply> send() throws IOException;
  }

  /// Sends a request and completes with its result. Both happen on virtual threads: Ratis blocks
  /// the sender until processing has started, and replies on the thread that the next request would
  /// need.
  private static CompletableFuture<Void> execute(Request request) {
    return CompletableFuture.completedFuture(request)
        .thenComposeAsync(RatisMembership::send, Thread::startVirtualThread)
        .handleAsync(
            (reply, thrown) -> {
              Throwable failure = thrown == null ? reply.getException() : thrown;
              if (failure != null) {
                throw toLogException(failure);
              }
              return null;
            },
            Thread::startVirtualThread);
  }

  private static CompletableFuture<RaftClientReply> send(Request request) {
    try {
      return request.send();
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static LogException toLogException(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    String message = "changing the Raft configuration failed: " + cause.getMessage();
    return switch (cause) {
      case NotLeaderException e -> new LogException(Reason.NO_LEADER, message, e);
      case LeaderNotReadyException e -> new LogException(Reason.NO_LEADER, message, e);
      case LeaderSteppingDownException e -> new LogException(Reason.NO_LEADER, message, e);
      case ReconfigurationInProgressException e ->
          new LogException(Reason.CHANGING, IN_PROGRESS, e);
      case ReconfigurationTimeoutException e ->
          new LogException(
              Reason.REFUSED,
              "the server was not added, because it did not catch up with the log; check that the"
                  + " leader can reach its server port",
              e);
      case SetConfigurationException e -> new LogException(Reason.REFUSED, message, e);
      case TransferLeadershipException e ->
          new LogException(
              Reason.REFUSED,
              "the chosen server did not take over the leadership; run consul doctor: "
                  + e.getMessage(),
              e);
      default -> new LogException(Reason.UNKNOWN, message, cause);
    };
  }
}

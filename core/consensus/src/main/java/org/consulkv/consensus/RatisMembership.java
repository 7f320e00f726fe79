package org.consulkv.consensus;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.consulkv.base.time.Durations;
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
/// Threading: thread-safe. Futures complete on threads that may start the next change.
final class RatisMembership<R> implements LogMembership {
  /// Entries in flight get this much time to commit before leadership is transferred.
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(1);

  /// Commands wait at most this long for the new leader, regardless of how many followers are
  /// tried.
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

  private final Supplier<@Nullable RatisNode<R>> node;
  private final Batcher<R> batcher;

  /// @param node returns the running server; null if there is none
  /// @param batcher paused while leadership is transferred
  RatisMembership(Supplier<@Nullable RatisNode<R>> node, Batcher<R> batcher) {
    this.node = node;
    this.batcher = batcher;
  }

  @Override
  public CompletableFuture<Void> put(Peer peer) {
    return change(peers -> {
      peers.removeIf(known -> known.id().equals(peer.id()));
      peers.add(peer);
    });
  }

  @Override
  public CompletableFuture<Void> remove(String id) {
    return change(peers -> peers.removeIf(known -> known.id().equals(id)));
  }

  private interface Change {
    void applyTo(List<Peer> peers);
  }

  private CompletableFuture<Void> change(Change change) {
    RatisNode<R> leader;
    try {
      leader = leader();
    } catch (LogException e) {
      return CompletableFuture.failedFuture(e);
    }
    List<Peer> before = leader.status(0, -1).peers();
    List<Peer> after = new ArrayList<>(before);
    change.applyTo(after);
    if (after.equals(before)) {
      return CompletableFuture.completedFuture(null);
    }
    if (after.stream().noneMatch(Peer::voter)) {
      return CompletableFuture.failedFuture(
          new LogException(Reason.REFUSED, "cannot remove the last voter"));
    }
    if (after.stream().anyMatch(peer -> !peer.voter() && peer.id().equals(leader.id()))) {
      return CompletableFuture.failedFuture( // with Ratis, it would continue to lead
          new LogException(
              Reason.REFUSED, "the leader must be a voter; transfer leadership first"));
    }
    return execute(() -> leader.configure(before, after));
  }

  /// Commands that arrive meanwhile wait, and are then refused because this server is no longer the
  /// leader. Entries in flight at the end of leadership would have an unknown outcome.
  @Override
  public CompletableFuture<Void> transferLeadership(String id) {
    return batcher
        .pause()
        .completeOnTimeout(null, COMMIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(_ -> transfer(id))
        .whenComplete((_, _) -> batcher.resume());
  }

  private CompletableFuture<Void> transfer(String id) {
    RatisNode<R> leader;
    try {
      leader = leader();
    } catch (LogException e) {
      return CompletableFuture.failedFuture(e);
    }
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
    return others.contains(id)
        ? execute(() -> leader.transferLeadership(id, TRANSFER_TIMEOUT))
        : CompletableFuture.failedFuture(
            new LogException(Reason.REFUSED, id + " is not another voter of this cluster"));
  }

  /// Tries the targets one after the other until leadership was transferred.
  private CompletableFuture<Void> transfer(
      RatisNode<R> leader, Iterator<String> targets, Duration timeout, String lastFailure) {
    if (!targets.hasNext()) {
      return CompletableFuture.failedFuture(new LogException(Reason.REFUSED, lastFailure));
    }
    String target = targets.next();
    return execute(() -> leader.transferLeadership(target, timeout))
        .exceptionallyCompose(failure ->
            leader.leads()
                ? transfer(leader, targets, timeout, String.valueOf(failure.getMessage()))
                : CompletableFuture.failedFuture(failure));
  }

  private RatisNode<R> leader() {
    RatisNode<R> current = node.get();
    if (current == null || !current.leads()) {
      throw new LogException(Reason.NO_LEADER, "this server is not the leader");
    }
    return current;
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
          new LogException(
              Reason.OVERLOADED, "another change of the Raft configuration is in progress", e);
      default -> new LogException(Reason.UNKNOWN, message, cause);
    };
  }
}

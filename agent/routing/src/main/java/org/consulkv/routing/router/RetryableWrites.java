package org.consulkv.routing.router;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.base.binary.Bytes;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.state.StateVersion;
import org.jspecify.annotations.Nullable;

/// Creates the [RetryableWrite]s of an agent, and knows the position for their attempts.
///
/// A server has the position in its own state. A client agent learns it from each response to an
/// attempt, and asks for it if it has not written for a while: servers remember only the latest
/// outcomes, so an old position could not prove that an attempt is lost.
///
/// When the agent learns of a later term, it stops waiting for its attempts of earlier ones. Their
/// server may be frozen or gone, and any other one can now say what became of them.
///
/// Threading: thread-safe.
public final class RetryableWrites {
  private static final Duration MAX_AGE = Duration.ofSeconds(2);

  /// A cluster may soon support attempts, or a server that could not be asked may return.
  private static final Duration MAX_AGE_OF_NONE = Duration.ofSeconds(1);

  private static final Duration POSITION_TIMEOUT = Duration.ofSeconds(1);

  final Router router;

  /// Null on a client agent.
  private final @Nullable Server server;

  /// A write without attempts has no state, so all share one.
  private final CompletableFuture<RetryableWrite> ordinary;

  private final long agent;
  private final AtomicLong numbers = new AtomicLong();

  /// The terms of the attempts that other agents have not answered yet.
  private final OpenCalls<TermPosition> open = new OpenCalls<>();

  /// On a server, it only says whether attempts are possible.
  private volatile Known known;

  /// Guarded by `this`.
  private CompletableFuture<?> asking = CompletableFuture.completedFuture(null);

  private record Known(TermPosition position, long untilNanos) {}

  RetryableWrites(Router router, Optional<Server> server, RpcMethods methods) {
    this.router = router;
    known = expired();
    this.server = server.orElse(null);
    ordinary = CompletableFuture.completedFuture(new RetryableWrite(this, TermPosition.NONE, 0));
    agent = router.randomSource().uuid().getLeastSignificantBits();
    server.ifPresent(it -> {
      methods.on(
          AttemptCalls.POSITION.name(),
          _ ->
              CompletableFuture.completedFuture(
                  AttemptCalls.POSITION.encodeResponse(it.gateway().position())));
      it.onLeaderReady(() -> abandonBefore(it.gateway().position()));
    });
    router.onNewLeader(this::askNewLeader);
  }

  /// Starts a write of this agent's own client. The future is complete unless a client agent has to
  /// ask a server first, and never fails.
  ///
  /// @param sinceNanos the start of its `rpc_hold_timeout`
  public CompletableFuture<RetryableWrite> begin(long sinceNanos) {
    if (router.nanos() - known.untilNanos() >= 0) {
      return refresh().thenCompose(_ -> start(sinceNanos));
    }
    return start(sinceNanos);
  }

  private CompletableFuture<RetryableWrite> start(long sinceNanos) {
    TermPosition position = position();
    return position.permitsAttempts()
        ? CompletableFuture.completedFuture(new RetryableWrite(this, position, sinceNanos))
        : ordinary;
  }

  private TermPosition position() {
    TermPosition last = known.position();
    return server != null && last.permitsAttempts() ? server.gateway().position() : last;
  }

  /// A single server has no failover, so its writes do not pay for one.
  private synchronized CompletableFuture<?> refresh() {
    if (!router.hasSeveralServers() || router.hasServerBefore(StateVersion.RETRYABLE_WRITES)) {
      remember(TermPosition.NONE);
    } else if (server != null) {
      remember(server.gateway().position());
    } else {
      if (asking.isDone()) {
        var call =
            new RoutedCall(
                AttemptCalls.POSITION.name(), Bytes.EMPTY, true, POSITION_TIMEOUT, router.nanos());
        asking =
            new ServerCall(router, router.datacenter(), call.withoutWaiting())
                .start()
                .thenApply(AttemptCalls.POSITION::decodeResponse)
                .exceptionally(_ -> TermPosition.NONE) // the write itself reports the outage
                .thenAccept(this::learn);
      }
      return asking;
    }
    return CompletableFuture.completedFuture(null);
  }

  /// Asks the new leader itself, because this agent's usual server may be the frozen one.
  private void askNewLeader(ServerInfo leader) {
    if (!open.hasAny()) {
      known = expired();
      return;
    }
    AsyncErrors.whenDone(
        router
            .rpc()
            .call(leader.address(), AttemptCalls.POSITION.name(), Bytes.EMPTY, POSITION_TIMEOUT)
            .thenApply(AttemptCalls.POSITION::decodeResponse),
        (position, failure) -> {
          if (failure == null) { // otherwise the attempts wait for their own timeouts
            learn(position);
          }
        });
  }

  /// Records a position that a server has named.
  void learn(TermPosition position) {
    if (server != null) {
      return;
    }
    Known before = known;
    remember(position);
    if (before.position().term() != position.term()) {
      abandonBefore(position);
    }
  }

  private Known expired() {
    return new Known(TermPosition.NONE, router.nanos());
  }

  private void remember(TermPosition position) {
    Duration age = position.permitsAttempts() ? MAX_AGE : MAX_AGE_OF_NONE;
    known = new Known(position, router.nanos() + age.toNanos());
  }

  WriteAttempt newAttempt(TermPosition after) {
    return new WriteAttempt(agent, numbers.incrementAndGet(), after, false);
  }

  /// Whether this agent answers its inquiries itself.
  boolean hasState() {
    return server != null;
  }

  /// Fails the answer to a forwarded attempt with an unknown outcome when its term has ended.
  ///
  /// @param attempt null for none
  public <T> CompletableFuture<T> endingWithTerm(
      @Nullable WriteAttempt attempt, CompletableFuture<T> answer) {
    if (attempt != null && !attempt.isInquiry()) {
      open.add(answer, attempt.after());
    }
    return answer;
  }

  private void abandonBefore(TermPosition now) {
    open.forEach((answer, after) -> {
      if (after.cluster() == now.cluster() && after.term() < now.term()) {
        answer.completeExceptionally(
            new OutageException(
                ErrorKind.UNKNOWN_OUTCOME,
                "rpc error: the response was lost, the change may have been made: the leader has"
                    + " changed",
                null));
      }
    });
  }
}

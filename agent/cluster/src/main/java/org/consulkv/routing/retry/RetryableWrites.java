package org.consulkv.routing.retry;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.router.AgentCalls;
import org.consulkv.routing.router.AttemptCalls;
import org.consulkv.routing.router.AttemptCalls.PositionRequest;
import org.consulkv.routing.router.Attempts;
import org.consulkv.routing.router.Router;
import org.consulkv.server.Server;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.server.engine.log.WriteAttempt;
import org.jspecify.annotations.Nullable;

/// Begins the retryable writes of an agent (ADR 0860); the [RetryLoop] does the rest. The first
/// attempt needs a position. A server has it in its own state. A client agent has it from the
/// header of a recent reply, or else asks for it.
///
/// Threading: thread-safe.
public final class RetryableWrites {
  private static final Duration POSITION_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(1);
  private static final CompletableFuture<@Nullable WriteAttempt> NO_ATTEMPT =
      CompletableFuture.completedFuture(null);

  private final Router router;
  private final Attempts attempts;

  /// Null on a client agent.
  private final @Nullable Server server;

  private volatile Survey survey;

  /// Guarded by `this`.
  private CompletableFuture<TermPosition> asking =
      CompletableFuture.completedFuture(TermPosition.NONE);

  /// Whether the servers that gossip shows have a use for attempts.
  private record Survey(boolean permitsAttempts, long untilNanos) {}

  public RetryableWrites(Router router, Optional<Server> server, RpcMethods methods) {
    this.router = router;
    attempts = router.attempts();
    this.server = server.orElse(null);
    survey = new Survey(false, router.nanos());
    server.ifPresent(it -> {
      methods.on(
          AttemptCalls.POSITION.name(),
          _ ->
              CompletableFuture.completedFuture(
                  AttemptCalls.POSITION.encodeResponse(it.gateway().position())));
      it.onLeaderReady(() -> attempts.endBefore(it.gateway().position()));
    });
    router.onNewLeader(this::askNewLeader);
  }

  /// Returns the first attempt for a write of this agent's own client; null if it gets none. The
  /// future is complete unless a client agent has to ask a server, and never fails.
  public CompletableFuture<@Nullable WriteAttempt> begin() {
    if (!permitsAttempts()) {
      return NO_ATTEMPT;
    }
    TermPosition position = server != null ? server.gateway().position() : attempts.recent();
    return position != null
        ? CompletableFuture.completedFuture(attempts.after(position))
        : ask().thenApply(attempts::after);
  }

  /// A single server has no failover, so its writes do not pay for one.
  private boolean permitsAttempts() {
    Survey last = survey;
    if (router.nanos() - last.untilNanos() >= 0) {
      last = new Survey(router.hasSeveralServers(), router.nanos() + SURVEY_INTERVAL.toNanos());
      survey = last;
    }
    return last.permitsAttempts();
  }

  private synchronized CompletableFuture<TermPosition> ask() {
    if (asking.isDone()) {
      asking =
          RawRequest.send(
                  router,
                  Destination.ANY_SERVER,
                  false,
                  AttemptCalls.POSITION.name(),
                  Bytes.EMPTY,
                  POSITION_TIMEOUT)
              .thenApply(AttemptCalls.POSITION::decodeResponse)
              .exceptionally(_ -> TermPosition.NONE) // the write itself reports the outage
              .thenApply(position -> {
                attempts.set(position);
                return position;
              });
    }
    return asking;
  }

  /// Asks the new leader itself, because this agent's usual server may be the frozen one.
  private void askNewLeader(ServerInfo leader) {
    if (!attempts.hasOpen()) {
      attempts.forget();
      return;
    }
    AsyncErrors.whenDone(
        AgentCalls.call(
            router.rpc(),
            leader.address(),
            AttemptCalls.POSITION,
            new PositionRequest(),
            POSITION_TIMEOUT),
        (position, failure) -> {
          if (failure == null) { // otherwise the attempts wait for their own timeouts
            attempts.set(position);
          }
        });
  }
}

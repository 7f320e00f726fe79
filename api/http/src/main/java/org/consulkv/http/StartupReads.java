package org.consulkv.http;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.http.StartupQueue.Outcome;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.runtime.Agent;
import org.consulkv.server.cluster.upgrade.CurrentVersion;
import org.consulkv.server.engine.blocking.WaitTimes;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.OverloadException;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.operation.Placement;
import org.jspecify.annotations.Nullable;

/// Passes the reads of a server's own clients through the [StartupQueue] until a leader has
/// confirmed its state.
///
/// Reads that may be stale have a queue of their own, because they need no leader. It opens as soon
/// as this server or another one has a state to answer from.
///
/// Threading: thread-safe; a request stays on its event loop.
final class StartupReads {
  /// A blocking query expects to wait, and would be back at once if it were refused. So it may wait
  /// for this long, if that is within its own time.
  private static final Duration MAX_BLOCKING_WAIT = Duration.ofMinutes(1);

  private final Agent agent;
  private final ReplicaStatus replica;
  private final WaitTimes waits;
  private final Duration holdTimeout;
  private final StartupQueue linearizable;
  private final StartupQueue stale;

  private volatile boolean wasConfirmed;

  StartupReads(Agent agent, ReplicaStatus replica, WaitTimes waits) {
    this.agent = agent;
    this.replica = replica;
    this.waits = waits;
    holdTimeout = agent.config().raft().rpcHoldTimeout();
    linearizable = newQueue(QueryOptions.DEFAULT);
    stale = newQueue(QueryOptions.STALE);
  }

  private StartupQueue newQueue(QueryOptions options) {
    return new StartupQueue(
        () -> probe(options), agent.resources().openRequests(), agent.router().timers());
  }

  /// An error that is no outage is an answer too, and the reads may get another one.
  private CompletableFuture<Boolean> probe(QueryOptions options) {
    return agent
        .cluster()
        .read(new CurrentVersion(), CallOptions.of("", options))
        .handle((_, failure) -> failure == null || !lacksLeader(failure));
  }

  private static boolean lacksLeader(Throwable failure) {
    return RpcErrors.isOutage(failure) || LogErrors.isNoLeader(failure);
  }

  /// Serves a request: at once, unless it is a read, and many are waiting for the first leader.
  void serveInTurn(ApiRequest request) {
    StartupQueue queue = queueOf(request);
    if (queue == null || queue.isOpen() || queue.tryPass(() -> hasEnded(request))) {
      request.passes().serve();
      return;
    }
    boolean blocks = !request.query().first("index").isEmpty();
    Exchange exchange = request.exchange();
    CompletableFuture<Outcome> outcome =
        queue.await(
            RequestBudget.knownCallerId(request),
            request.head().target().length(),
            blocks ? blockingLimit(request) : holdTimeout,
            exchange.loop());
    exchange.setPending(new Waiting(outcome, blocks));
    AsyncErrors.whenDone(
        outcome,
        (ending, cancelled) -> {
          if (cancelled == null) {
            exchange.loop().execute(() -> resume(request, ending));
          }
        });
  }

  private void resume(ApiRequest request, Outcome outcome) {
    if (outcome == Outcome.NO_ROOM) {
      request.passes().shed(OverloadException.REFUSAL.of(false));
    } else if (outcome == Outcome.TIMED_OUT && isUnanswerable(request)) {
      request.passes().shed(new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER));
    } else {
      request.follow(CompletableFuture.completedFuture(outcome), _ -> request.passes().serve());
    }
  }

  private boolean isUnanswerable(ApiRequest request) {
    StartupQueue queue = queueOf(request);
    return queue != null && !queue.hasLeader();
  }

  /// Returns null unless the request is a read that depends on another server because of the start.
  private @Nullable StartupQueue queueOf(ApiRequest request) {
    if (request.isWrite()
        || !isStarting()
        || request.exchange().isForwarded()
        || request.passes().placement() != Placement.HEALTHY_SERVER
        || request.head().namesOtherDatacenter()) {
      return null;
    }
    if (request.passes().isLinearizableRead()) {
      return linearizable;
    }
    return replica.hasValidState() ? null : stale;
  }

  private boolean isStarting() {
    if (!wasConfirmed && !replica.isUnconfirmed()) {
      wasConfirmed = true;
    }
    return !wasConfirmed;
  }

  private boolean hasEnded(ApiRequest request) {
    return request.responder().isAnswered()
        || agent.clock().nanos() - request.startNanos() > holdTimeout.toNanos();
  }

  private Duration blockingLimit(ApiRequest request) {
    try {
      Duration wait = waits.effective(ReadOptions.of(request.query()).maxWait());
      return Collections.max(
          List.of(holdTimeout, Collections.min(List.of(wait, MAX_BLOCKING_WAIT))));
    } catch (ApiException malformed) {
      return holdTimeout; // the endpoint reports it
    }
  }

  private record Waiting(CompletableFuture<Outcome> outcome, boolean isForChange)
      implements PendingResponse {
    @Override
    public void onClientDisconnected() {
      outcome.cancel(false);
    }

    @Override
    public void answerNow() {
      outcome.complete(Outcome.TIMED_OUT);
    }
  }
}

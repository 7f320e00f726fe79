package org.consulkv.routing.router;

import static org.consulkv.ports.rpc.RpcException.Reason.REFUSED;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.router.ServerSelector.Choice;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.gateway.Envelope;
import org.jspecify.annotations.Nullable;

/// A call to any server of a datacenter. If a server does not answer, the next one is tried at
/// once. After all have failed, the call waits before it is retried.
///
/// **Servers without a leader.** Such a server may be cut off while the others continue, and only
/// the caller can find that out. So the server returns what needs a leader, and ends the waits of
/// other agents; the call then continues on the next one. It still answers a stale query. That
/// answer is kept as a fallback while the other servers are asked, and is used if none of them has
/// a leader. In such an outage a stale blocking query moves from server to server until its time is
/// up.
///
/// **Scope of a failure.** The agent counts as [without servers][Router#serversInReach] only if
/// each server has failed in a way that any other call would. A timeout is about one call, because
/// heartbeats close a dead connection sooner, and so is a method that a server lacks. Calls that
/// depend on other datacenters have their own order of servers, so that their delays and errors do
/// not move the others.
final class ServerCall extends RetryingCall<Bytes> {
  private static final String NO_SERVERS = "No known Consul servers";

  /// A server that takes longer without a reason becomes the last choice.
  private static final Duration SLOW = Duration.ofSeconds(1);

  /// How long a fallback is held back. Less than the time after which DNS serves a stale answer.
  private static final Duration MAX_SEARCH = Duration.ofMillis(500);

  /// An attempt of a blocking query that has lasted this long was waiting on a working server.
  private static final Duration WAITED = Envelope.MIN_STALE_WAIT.minusMillis(500);

  private final long startNanos;
  private final ServerSelector selector;
  private final RpcClient rpc;

  private final boolean remote;
  private final Set<String> tried = new HashSet<>();

  /// Whether one of the `tried` servers may answer other calls.
  private boolean hasReached;

  /// Whether a server has answered that it needs a leader.
  private boolean lacksLeader;

  private @Nullable RpcException lastFailure;

  /// The answer of a server that has lost its leader.
  private @Nullable Bytes fallback;

  /// The server of the last attempt. The timer of a fallback reads it.
  private volatile String server = "";

  private long sentNanos;

  ServerCall(Router router, String datacenter, RoutedCall routedCall) {
    super(router, routedCall, router.waitingPlaces(datacenter));
    remote = router.isRemote(datacenter);
    selector =
        routedCall.isIndirect() && !remote
            ? router.indirectSelector()
            : router.selector(datacenter);
    rpc = router.rpc(datacenter);
    startNanos = router.nanos();
  }

  @Override
  void attempt() {
    List<Choice> choices = selector.choices();
    for (Choice choice : choices) {
      if (tried.add(choice.id())) {
        server = choice.id();
        sentNanos = router.nanos();
        send(rpc, choice.address());
        return;
      }
    }
    if (fallback != null) {
      endSearch(fallback);
      return;
    }
    tried.clear();
    if (!remote && !hasReached) {
      router.reportReach(false);
    }
    hasReached = false;

    retryOrFail(
        unanswered(remote, lacksLeader, choices.isEmpty() ? null : lastFailure),
        ErrorKind.REFUSED,
        null);
  }

  /// Says why no server of a datacenter has answered a call.
  ///
  /// @param lacksLeader whether a server has answered that it needs a leader
  /// @param last null if this agent knows no server that is alive
  static String unanswered(boolean remote, boolean lacksLeader, @Nullable RpcException last) {
    if (lacksLeader) {
      return LogErrors.NO_LEADER;
    }
    if (remote) {
      return Router.NO_PATH;
    }
    return last == null ? NO_SERVERS : "rpc error: no server answered: " + text(last);
  }

  private boolean hasLasted(Duration time) {
    return router.nanos() - sentNanos >= time.toNanos();
  }

  @Override
  void complete(Bytes answer) {
    if (!remote) {
      router.reportReach(true);
      if (!routedCall.repeatable()) {
        router.countWrite();
      }
    }
    boolean isSlow = hasLasted(SLOW) && routedCall.expectedPromptly().test(answer);
    if (isSlow) {
      selector.failed(server);
    }
    RoutedCall.Query query = routedCall.query();
    if (query != null && query.isLeaderless().test(answer)) {
      searchLeader(answer);
      return;
    }
    if (fallback != null && !isSlow) {
      selector.foundLeaderAt(server);
    }
    result.complete(answer);
  }

  /// Asks the remaining servers, unless such a search has just failed.
  private void searchLeader(Bytes answer) {
    if (fallback == null && !selector.maySearch(router.nanos())) {
      result.complete(answer);
      return;
    }
    if (fallback == null && !routedCall.blocks()) {
      Timers.Scheduled timeout =
          router
              .timers()
              .after(
                  MAX_SEARCH,
                  () -> {
                    selector.failed(server); // so that the next search begins with another one
                    endSearch(answer);
                  });
      AsyncErrors.whenDone(result, (_, _) -> timeout.cancel());
    }
    if (fallback == null || hasLasted(WAITED)) {
      fallback = answer;
    }
    attempt();
  }

  private void endSearch(Bytes answer) {
    selector.foundNoLeader(router.nanos());
    result.complete(answer);
  }

  @Override
  void noteFailure(RpcException failure) {
    if (failure.reason() != REFUSED) {
      selector.failed(server);
    }
  }

  @Override
  void attemptFailed(RpcException failure) {
    lastFailure = failure;
    lacksLeader |= failure.reason() == RpcException.Reason.NO_LEADER;

    if (!remote && failure.reason() == RpcException.Reason.NO_LEADER) {
      hasReached = true;
      router.reportReach(true);
    }
    hasReached |= hasLasted(routedCall.maxWait()) || RpcMethods.isMissing(failure);
    if (routedCall.blocks() && hasLasted(WAITED)) {
      startOver(failure);
    }
    attempt();
  }

  /// Forgets the attempts before a wait, because their results are outdated.
  private void startOver(RpcException failure) {
    boolean hasTimeLeft = router.nanos() - startNanos < routedCall.maxWait().toNanos();
    if (hasTimeLeft && (fallback == null || hasLasted(Durations.multiply(WAITED, 2)))) {
      addWait(router.nanos() - sentNanos);
      fallback = null;
      tried.clear();
      if (failure.reason() != RpcException.Reason.NO_LEADER) {
        tried.add(server);
      }
    }
  }
}

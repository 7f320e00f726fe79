package org.consulkv.routing.router;

import static org.consulkv.ports.rpc.RpcException.Reason.REFUSED;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.routing.router.ServerSelector.Choice;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.jspecify.annotations.Nullable;

/// A call to any server of a datacenter. If a server does not answer, the next one is tried at
/// once. After all have failed, the call waits before it is retried.
final class ServerCall extends RetryingCall<Bytes> {
  private static final String NO_SERVERS = "No known Consul servers";

  /// A server that takes longer without a reason becomes the last choice.
  private static final Duration SLOW = Duration.ofSeconds(1);

  private final ServerSelector selector;
  private final RpcClient rpc;

  private final boolean remote;
  private final Set<String> tried = new HashSet<>();

  /// Whether one of the `tried` servers has answered.
  private boolean hasReached;

  /// Whether a server has answered that it needs a leader.
  private boolean lacksLeader;

  private @Nullable RpcException lastFailure;

  ServerCall(Router router, String datacenter, RoutedCall routedCall) {
    super(router, routedCall);
    selector = router.selector(datacenter);
    rpc = router.rpc(datacenter);
    remote = router.isRemote(datacenter);
  }

  @Override
  boolean isRemote() {
    return remote;
  }

  @Override
  void attempt() {
    List<Choice> choices = selector.choices();
    for (Choice choice : choices) {
      if (tried.add(choice.id())) {
        send(
            rpc.call(
                choice.address(), routedCall.method(), routedCall.request(), routedCall.maxWait()),
            choice);
        return;
      }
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

  private void send(CompletableFuture<Bytes> call, Choice choice) {
    long sentNanos = router.nanos();
    AsyncErrors.whenDone(
        call,
        (answer, failure) -> {
          boolean avoid =
              failure == null
                  ? router.nanos() - sentNanos > SLOW.toNanos()
                      && routedCall.expectedPromptly().test(answer)
                  : !call.isCancelled() && toRpcException(failure).reason() != REFUSED;
          if (avoid) {
            selector.failed(choice.id());
          }
        });
    send(call);
  }

  @Override
  void complete(Bytes answer) {
    if (!remote) {
      router.reportReach(true);
      if (!routedCall.repeatable()) {
        router.countWrite();
      }
    }
    result.complete(answer);
  }

  @Override
  void attemptFailed(RpcException failure) {
    lastFailure = failure;
    lacksLeader |= failure.reason() == RpcException.Reason.NO_LEADER;

    if (!remote && failure.reason() == RpcException.Reason.NO_LEADER) {
      hasReached = true;
      router.reportReach(true);
    }
    attempt();
  }
}

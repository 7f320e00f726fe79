package org.consulkv.node.router;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.router.Router.Leadership;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;

/// A call to the leader, which is retried while there is none.
final class LeaderCall extends RetryingCall<Optional<Bytes>> {
  static final String NO_LEADER = LogErrors.NO_LEADER;

  private final Leadership leadership;

  LeaderCall(Router router, Leadership leadership, RoutedCall routedCall) {
    super(router, routedCall);
    this.leadership = leadership;
  }

  @Override
  void attempt() {
    if (leadership.leads()) {
      leaveWaitingPlace();
      result.complete(Optional.empty());
      return;
    }
    Optional<InetSocketAddress> leader = leadership.leader();
    if (leader.isEmpty()) {
      retryOrFail(NO_LEADER, ErrorKind.NO_LEADER, null);
      return;
    }
    send(
        router
            .rpc()
            .call(leader.get(), routedCall.method(), routedCall.request(), routedCall.maxWait()));
  }

  @Override
  Duration pause(int attempt) {
    return router.leaderPause();
  }

  @Override
  void complete(Bytes answer) {
    result.complete(Optional.of(answer));
  }

  @Override
  void attemptFailed(RpcException failure) {
    retryOrFail(NO_LEADER, ErrorKind.NO_LEADER, failure);
  }
}

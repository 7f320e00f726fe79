package org.consulkv.routing.router;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;

/// A call to the leader, which is retried while there is none.
final class LeaderCall extends RetryingCall<Optional<Bytes>> {
  LeaderCall(Router router, RoutedCall routedCall) {
    super(router, routedCall, router.waitingPlaces(""));
  }

  @Override
  void attempt() {
    if (router.leads()) {
      leaveWaitingPlace();
      result.complete(Optional.empty());
      return;
    }
    Optional<InetSocketAddress> leader = router.leadership().leader();
    if (leader.isEmpty()) {
      retryOrFail(LogErrors.NO_LEADER, ErrorKind.NO_LEADER, null);
      return;
    }
    send(router.rpc(), leader.get());
  }

  @Override
  boolean schedule(Runnable next) {
    return router.retryForLeader(routedCall.sinceNanos(), next);
  }

  @Override
  void complete(Bytes answer) {
    result.complete(Optional.of(answer));
  }

  @Override
  void attemptFailed(RpcException failure) {
    retryOrFail(LogErrors.NO_LEADER, ErrorKind.NO_LEADER, failure);
  }
}

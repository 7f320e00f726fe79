package org.consulkv.routing.router;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.routing.router.Router.Destination;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;

/// A streaming request to another agent. It is retried only if no part of it was read, or if it can
/// be read again from its start.
final class StreamingCall {
  private final Router router;

  StreamingCall(Router router) {
    this.router = router;
  }

  InputStream send(Destination destination, String method, InputStream request) throws IOException {
    long sinceNanos = router.nanos();
    RpcClient rpc =
        switch (destination) {
          case Destination.Leader() -> router.rpc();
          case Destination.Datacenter(String datacenter) -> router.rpc(datacenter);
        };
    Body body = new Body(request);
    boolean lacksLeader = false;
    for (int attempts = 0; ; attempts++) {
      RpcException last = null;
      for (InetSocketAddress target : targets(destination)) {
        try {
          return rpc.exchange(target, method, body);
        } catch (RpcException e) {
          boolean notExecuted = e.reason() == Reason.UNREACHABLE || e.reason() == Reason.NO_LEADER;
          if (!notExecuted || !body.isWhole()) {
            throw toApiException(e);
          }
          last = e;
          lacksLeader |= e.reason() == Reason.NO_LEADER;
        }
      }
      CompletableFuture<Void> pause = new CompletableFuture<>();
      Runnable next = () -> pause.complete(null);
      boolean waits =
          destination instanceof Destination.Leader
              ? router.retryForLeader(sinceNanos, next)
              : router.retryForServer(attempts, sinceNanos, next);
      if (!waits) {
        throw destination instanceof Destination.Datacenter(String datacenter)
            ? new ApiException(
                ErrorKind.REFUSED,
                ServerCall.unanswered(router.isRemote(datacenter), lacksLeader, last))
            : new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER);
      }
      pause.join();
    }
  }

  /// The request's body. A server may have read it before it refuses the request.
  private static final class Body extends FilterInputStream {
    private boolean wasRead;

    Body(InputStream request) {
      super(request);
    }

    /// Whether the next server would receive the whole body. Rewinds it if possible.
    boolean isWhole() throws IOException {
      if (wasRead && markSupported()) {
        reset();
        wasRead = false;
      }
      return !wasRead;
    }

    @Override
    public int read() throws IOException {
      wasRead = true;
      return super.read();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      wasRead = true;
      return super.read(target, offset, length);
    }
  }

  private List<InetSocketAddress> targets(Destination destination) {
    return switch (destination) {
      case Destination.Leader() -> router.leadership().leader().stream().toList();
      case Destination.Datacenter(String datacenter) ->
          router.selector(datacenter).choices().stream()
              .map(ServerSelector.Choice::address)
              .toList();
    };
  }

  private static ApiException toApiException(RpcException failure) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure.reason()) {
      case NO_LEADER -> new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER, failure);
      case LOST -> new ApiException(ErrorKind.UNKNOWN_OUTCOME, message, failure);
      case REFUSED, UNREACHABLE -> new ApiException(ErrorKind.REFUSED, message, failure);
    };
  }
}

package org.consulkv.http.forward;

import io.netty.channel.EventLoop;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.ErrorHeaders.Effect;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.routing.router.Positions;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.consulkv.server.engine.log.NoOutcomeException;
import org.consulkv.server.engine.log.WriteAttempt;
import org.jspecify.annotations.Nullable;

/// A request that another agent forwarded, with its response in one message.
///
/// Threading: its event loop, except [#send].
final class ForwardedExchange extends ReceivedExchange {

  /// A long response in one message is copied several times, so one is encoded at a time.
  private static final Semaphore ENCODING = new Semaphore(1, true);

  private static final long MAX_WHOLE_BYTES = Math.min(HeapShare.OUTPUT.bytes() / 4, 32L << 20);

  private final CallAllowance allowance = CallAllowance.current();

  private final RequestGate gate;
  private final MemoryBudget input;
  private final RunningCall answer = new RunningCall();
  private @Nullable PendingResponse waiting;
  private MemoryBudget.@Nullable Transfer parsed;

  /// @param gate whether this server is stopping
  ForwardedExchange(
      ForwardedRequest request,
      EventLoop loop,
      Positions positions,
      RequestGate gate,
      MemoryBudget input) {
    super(request, loop, positions);
    this.gate = gate;
    this.input = input;
    AsyncErrors.whenDone(
        answer,
        (_, _) -> {
          if (answer.isCancelled()) {
            loop.execute(this::onClientDisconnected);
          }
        });
  }

  @Override
  CompletableFuture<Bytes> answer() {
    return answer;
  }

  private void onClientDisconnected() {
    if (waiting != null) {
      waiting.onClientDisconnected();
      waiting = null;
    }
  }

  @Override
  public boolean reserve(CallerId caller, long bytes) {
    if (bytes <= MemoryBudget.SMALL_BYTES) {
      return true;
    }
    if (parsed == null) {
      MemoryBudget.Transfer begun = input.begin(request.origin().address(peer()), () -> {});
      AsyncErrors.whenDone(answer, (_, _) -> begun.end());
      parsed = begun;
    }
    return parsed.reserve(caller, bytes);
  }

  @Override
  public InputStream bodyStream() {
    throw new ApiException(ErrorKind.BAD_REQUEST, "this request must be forwarded as a stream");
  }

  /// An error response to a read may be caused by the shutdown or degradation of this server. The
  /// other agent then retries on another server.
  @Override
  public void send(Response reply) {
    responding(reply.status());
    if (isInquiry() && !reply.isReplay()) {
      reply.release();
      reject(NoOutcomeException.rejection(false));
    } else if (reply.status() >= 500
        && (gate.isStopping() || gate.isDiverting())
        && request.method().equals("GET")) {
      reply.release();
      reject(
          new RpcException(
              Reason.UNREACHABLE,
              gate.isStopping() ? "this server is stopping" : "this server is not healthy"));
    } else if (!reply.reportsWrite() && (reply.isLong() || isTooCostlyAsMessage(reply))) {
      reply.release();
      returnForStreaming();
    } else if (!reply.isLong()) {
      answer.complete(response(reply, reply.takeBody()).encoded());
    } else {
      Thread.startVirtualThread(() -> sendWhole(reply));
    }
  }

  /// Each message is a copy, and any number can be queued. Streams are fewer and share their body.
  /// They also have their own connections, so they do not delay the agent's other clients.
  private boolean isTooCostlyAsMessage(Response reply) {
    return reply.bodyLength() > HttpLimits.PIECE_BYTES
        && (OutputBudget.PROCESS.isExceeded() || allowance.isCongested());
  }

  /// Sends the long response to a write in one message, because the write must not be repeated.
  private void sendWhole(Response reply) {
    ENCODING.acquireUninterruptibly();
    try {
      answer.complete(
          reply
              .takeBody(MAX_WHOLE_BYTES)
              .map(body -> response(reply, body))
              .orElseGet(() -> tooLong(reply))
              .encoded());
    } catch (RuntimeException e) {
      answer.completeExceptionally(e);
    } finally {
      ENCODING.release();
    }
  }

  private ForwardedResponse tooLong(Response reply) {
    String message =
        "the request was executed with status "
            + reply.status()
            + ", but its response is too long to be forwarded";
    Response error = Response.text(500, message).error(ErrorKind.UNKNOWN_OUTCOME, Effect.UNKNOWN);
    return response(error, error.takeBody());
  }

  private ForwardedResponse response(Response reply, byte[] body) {
    return ForwardedResponse.of(reply, body, header());
  }

  @Override
  public @Nullable WriteAttempt attempt() {
    return request.attempt().orElse(null);
  }

  private boolean isInquiry() {
    return request.attempt().filter(WriteAttempt::isInquiry).isPresent();
  }

  @Override
  public boolean hasClientLeft() {
    return answer.isCancelled() || answer.isAbandoned();
  }

  /// A cancelled call needs no action: only one that waits can be cancelled, and that cancels the
  /// calls that it has made.
  @Override
  public void onClientLeft(Runnable action) {
    answer.whenAbandoned(action);
  }

  @Override
  public void returnToSender(Throwable failure) {
    if (failure instanceof AttemptRefusedException refusal) {
      responding(RETRIED);
      answer.complete(ForwardedResponse.refused(refusal.next()).encoded());
    } else if (isInquiry()) {
      reject(NoOutcomeException.rejection(NoOutcomeException.isFinal(failure)));
    } else {
      super.returnToSender(failure);
    }
  }

  @Override
  public void setPending(PendingResponse later) {
    super.setPending(later);
    waiting = later;
    answer.beginWait();
    if (answer.isCancelled()) {
      onClientDisconnected();
    }
  }

  @Override
  public boolean needsShortResponse() {
    return true;
  }

  @Override
  public void returnForStreaming() {
    responding(RETRIED);
    answer.complete(ForwardedResponse.tooLongForMessage(header()).encoded());
  }
}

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
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.routing.router.ReadYourWrites;
import org.consulkv.routing.router.SeenStates;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.gateway.AttemptReceipt;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.jspecify.annotations.Nullable;

/// A request that another agent forwarded, with its response in one message.
///
/// Threading: its event loop, except [#send].
final class ForwardedExchange extends ReceivedExchange {

  /// A long response in one message is copied several times, so one is encoded at a time.
  private static final Semaphore ENCODING = new Semaphore(1, true);

  private static final long MAX_WHOLE_BYTES = Math.min(HeapShare.OUTPUT.bytes() / 4, 32L << 20);

  private final CallAllowance allowance = CallAllowance.current();

  private final ReadYourWrites readYourWrites;
  private final RequestGate gate;
  private final MemoryBudget input;
  private final SeenStates states;
  private final RunningCall answer = new RunningCall();
  private final @Nullable AttemptReceipt receipt;
  private @Nullable PendingResponse waiting;
  private MemoryBudget.@Nullable Transfer parsed;

  /// @param gate whether this server is stopping
  ForwardedExchange(
      ForwardedRequest request,
      EventLoop loop,
      ReadYourWrites readYourWrites,
      SeenStates states,
      RequestGate gate,
      MemoryBudget input) {
    super(request, loop, states);
    this.readYourWrites = readYourWrites;
    this.states = states;
    this.gate = gate;
    this.input = input;
    receipt = request.attempt().map(AttemptReceipt::new).orElse(null);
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
    if (receipt != null && !receipt.isConclusive()) {
      reply.release();
      responding(RETRIED);
      answer.completeExceptionally(receipt.rejection());
    } else if (reply.status() >= 500
        && (gate.isStopping() || gate.isDiverting())
        && request.method().equals("GET")) {
      reply.release();
      var _ = rejectRetryable();
    } else if (!reply.reportsWrite() && (reply.isLong() || isTooCostlyAsMessage(reply))) {
      reply.release();
      var _ = returnForStreaming();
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
    return ForwardedResponse.of(
        reply,
        body,
        readYourWrites.applied(),
        seen(),
        request.attempt().map(_ -> states.position()));
  }

  @Override
  public @Nullable AttemptReceipt receipt() {
    return receipt;
  }

  /// An inquiry that is not conclusive ends in [#send].
  @Override
  public boolean returnAttempt(Throwable failure) {
    if (receipt == null) {
      return false;
    }
    if (AsyncErrors.cause(failure) instanceof AttemptRefusedException refusal) {
      responding(RETRIED);
      answer.complete(ForwardedResponse.refused(refusal.next()).encoded());
      return true;
    }
    ApiException error = LogErrors.translate(failure);
    return !receipt.attempt().isInquiry()
        && error.kind() == ErrorKind.UNKNOWN_OUTCOME
        && reject(Reason.LOST, String.valueOf(error.getMessage()));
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
  public boolean returnForRetry() {
    return super.returnForRetry() || (gate.isStopping() && rejectRetryable());
  }

  @Override
  public boolean returnForStreaming() {
    responding(RETRIED);
    answer.complete(ForwardedResponse.tooLongForMessage(seen()).encoded());
    return true;
  }

  private boolean rejectRetryable() {
    return reject(
        Reason.UNREACHABLE,
        gate.isStopping() ? "this server is stopping" : "this server is not healthy");
  }
}

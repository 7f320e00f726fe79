package org.consulkv.http.forward;

import io.netty.channel.EventLoop;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.Response;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.routing.operation.LengthPrefixed;
import org.consulkv.routing.router.Positions;

/// A request that another agent forwarded as a stream, because its body or response may be long. A
/// pending response is not notified if that agent disconnects: writing the response fails.
///
/// Threading: its event loop, except [#send] and the reader of the body; one thread waits in
/// [#await] and writes the response.
final class ForwardedStreamExchange extends ReceivedExchange {
  private final InputStream body;
  private final OutputStream out;
  private final MemoryBudget.Transfer memory;
  private final CompletableFuture<Response> answer = new CompletableFuture<>();

  /// @param memory counts the request until it is answered
  ForwardedStreamExchange(
      ForwardedRequest request,
      EventLoop loop,
      Positions positions,
      InputStream body,
      OutputStream out,
      MemoryBudget.Transfer memory) {
    super(request, loop, positions);
    this.memory = memory;
    this.body = body;
    this.out = out;
  }

  /// Waits for the response and writes it.
  ///
  /// @throws IOException if the connection fails
  /// @throws RpcException if the request must be sent to another agent
  void await() throws IOException {
    Response reply;
    try {
      reply = answer.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RpcException refused ? refused : e;
    }
    reply.sendBody(
        new BufferedOutputStream(out, HttpLimits.PIECE_BYTES),
        (body, pieces) -> {
          var head = ForwardedResponse.of(reply, new byte[0], header());
          pieces.write(LengthPrefixed.of(head.encoded()).shared());
          body.writeTo(pieces);
        });
  }

  @Override
  CompletableFuture<Response> answer() {
    return answer;
  }

  @Override
  public boolean reserve(CallerId caller, long bytes) {
    return bytes <= MemoryBudget.SMALL_BYTES || memory.reserve(caller, bytes);
  }

  @Override
  public InputStream bodyStream() {
    return body;
  }

  @Override
  public void send(Response reply) {
    memory.end();
    reply.streamInPieces();
    responding(reply.status());
    if (!answer.complete(reply)) {
      reply.release();
    }
  }
}

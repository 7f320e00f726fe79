package org.consulkv.http.forward;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.route.Route;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.routing.operation.LengthPrefixed;
import org.consulkv.routing.retry.StreamedRequest;
import org.consulkv.routing.router.Positions;
import org.consulkv.routing.router.ReplyHeader;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.routing.router.RoutedCall.Answer;
import org.consulkv.routing.router.RoutedCall.Trait;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.server.engine.gateway.Destination;

/// Forwards requests with a long body or response as streams. Each uses its own connection to the
/// other agent, so their number is limited; further requests are queued fairly by caller.
///
/// A client decides how long its upload takes. So uploads do not share the limit of long responses,
/// nor that of another route, and those that may be denied have one of their own.
///
/// Threading: thread-safe.
final class StreamingForwarder {
  /// With the uploads, well below the number of connections that a server accepts from one address.
  private static final int MAX_RESPONSES = 32;

  /// For each route. One caller gets half of them.
  private static final int MAX_UPLOADS = 16;

  private static final int MAX_UNVERIFIED_UPLOADS = 8;
  private static final int MAX_WAITING = 4096;
  private static final Duration MAX_WAIT = Duration.ofSeconds(30);

  /// Largest response to an upload, which is a short message.
  private static final int MESSAGE_BYTES = 1 << 20;

  private final Positions positions;
  private final Executor mayBlock;
  private final QueueLimits queue;
  private final FairQueue responses;
  private final FairQueue unverifiedUploads;
  private final Map<String, FairQueue> uploadsByRoute = new ConcurrentHashMap<>();

  StreamingForwarder(Timers timers, Positions positions, Executor mayBlock) {
    this.positions = positions;
    this.mayBlock = mayBlock;
    queue =
        QueueLimits.of(MAX_WAITING, MAX_WAIT, timers, Overload.of("uploads and long responses"));
    responses = FairQueue.forHolding(MAX_RESPONSES, queue);
    unverifiedUploads = FairQueue.forHolding(MAX_UNVERIFIED_UPLOADS, queue);
  }

  RoutedCall callFor(ApiRequest request, Destination place, ForwardedRequest forwarded) {
    Bytes head =
        LengthPrefixed.of(ApiCalls.API_STREAM.encodeRequest(forwarded.withBody(Bytes.EMPTY)));
    byte[] known = head.concat(forwarded.body()).shared();
    StreamedRequest upload =
        request.head().streamsBody()
            ? streamed(
                new SequenceInputStream(
                    new ByteArrayInputStream(known), request.exchange().bodyStream()))
            : null;
    CompletableFuture<Waiting> waiting =
        slotsFor(request).thenCombine(RequestBudget.callerId(request), Waiting::new);
    return new RoutedCall(
        request.isWrite() ? Set.of() : Set.of(Trait.QUERY),
        RpcClient.HELD,
        hop -> {
          StreamedRequest next =
              upload != null ? upload : streamed(new ByteArrayInputStream(known));
          return exchange(request, place, () -> next.exchange(hop), waiting);
        });
  }

  private static StreamedRequest streamed(InputStream content) {
    return new StreamedRequest(ApiCalls.API_STREAM.name(), content);
  }

  private record Waiting(FairQueue slots, CallerId caller) {}

  private CompletableFuture<FairQueue> slotsFor(ApiRequest request) {
    if (!request.head().streamsBody()) {
      return CompletableFuture.completedFuture(responses);
    }
    FairQueue uploads =
        uploadsByRoute.computeIfAbsent(
            request.route().path(), _ -> FairQueue.forHolding(MAX_UPLOADS, queue));
    return RequestBudget.passesGuard(request)
        .thenApply(passes -> passes ? uploads : unverifiedUploads);
  }

  /// If the answer is cancelled meanwhile, the response is closed.
  private CompletableFuture<Answer> exchange(
      ApiRequest request,
      Destination place,
      Supplier<InputStream> call,
      CompletableFuture<Waiting> waiting) {
    var answer = new CompletableFuture<Answer>();
    AsyncErrors.report(
        waiting
            .thenAcceptAsync(
                it -> {
                  Response reply = receive(request, place, call, it.slots().await(it.caller()));
                  if (!answer.complete(new Answer(false, false, () -> request.send(reply)))) {
                    reply.release();
                  }
                },
                mayBlock)
            .handle((_, failure) -> failure == null || answer.completeExceptionally(failure)));
    return answer;
  }

  private Response receive(
      ApiRequest request, Destination place, Supplier<InputStream> call, FairQueue.Slot slot) {
    try {
      var response = new StreamedResponse(call, slot);
      try {
        return response.reply(request, place);
      } catch (IOException | RuntimeException e) {
        response.close();
        throw e;
      }
    } catch (IOException e) {
      throw StreamedRequest.brokenConnection(e);
    }
  }

  /// The other agent's response, which is relayed while it arrives.
  private final class StreamedResponse implements Response.LongBody {
    private final FairQueue.Slot slot;
    private final InputStream in;
    private boolean closed;

    StreamedResponse(Supplier<InputStream> call, FairQueue.Slot slot) {
      this.slot = slot;
      try {
        in = call.get();
      } catch (RuntimeException e) {
        slot.close();
        throw e;
      }
    }

    /// The response to the client, which closes this when it is released.
    Response reply(ApiRequest request, Destination place) throws IOException {
      ForwardedResponse head = ForwardedResponse.decode(LengthPrefixed.read(in));
      ReplyHeader header = head.header().orElse(ReplyHeader.NONE);
      positions.add(header, request.isWrite());
      if (request.isWrite() && place instanceof Destination.Leader) {
        positions.reached(header.applied()).join();
      }
      if (!request.head().streamsBody() && head.status() == 200) {
        Response reply =
            head.reply()
                .sentTo(RequestBudget.knownCallerId(request))
                .reportsWrite(request.isWrite())
                .longBody(this, OutputBudget.Shared.NONE);
        return request.route().has(Route.Trait.STREAMS_BODY) ? reply.uncompressed() : reply;
      }
      byte[] message = in.readNBytes(MESSAGE_BYTES);
      close();
      return head.reply().body(message);
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
      in.transferTo(out);
    }

    @Override
    public void close() throws IOException {
      if (!closed) {
        closed = true;
        slot.close();
        in.close();
      }
    }
  }
}

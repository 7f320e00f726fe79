package org.consulkv.rpc;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.collection.HashTables;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcMethods.RpcHandler;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes the calls of one connection. No further requests are read while the caller does not
/// read responses. The handler before it converts between [CallMessage]s and bytes.
///
/// Responses count against [CallMemory], and so do the requests to all methods that client agents
/// may call. Only a certificate exempts the requests of a server: without `verify_incoming`, every
/// caller has that role. The calls of a verified client agent are also queued fairly with the other
/// connections of the event loop, which include those of Raft.
///
/// An anonymous caller gets one call per connection, so its next call presents the certificate that
/// it may have by then.
///
/// Threading: confined to the event loop of the connection; responses complete on any thread.
final class ServerCallHandler extends SimpleChannelInboundHandler<CallMessage.Inbound> {
  private static final Logger LOG = LoggerFactory.getLogger(ServerCallHandler.class);

  /// The memory of a call apart from its request. Shorter responses are not counted.
  private static final int CALL_BYTES = 1_024;

  /// The [RunningCall]s of a client agent; further requests wait. The connections from one address
  /// divide them.
  static final int MAX_RUNNING = 128;

  /// The least share of a connection, because many agents may have the address of one gateway.
  static final int MIN_RUNNING = 16;

  /// With so many waiting requests, no further ones are read.
  static final int MAX_QUEUED = 256;

  /// @param memoryBytes counted until the call ends
  private record Request(String method, Bytes content, long memoryBytes, boolean isAbandoned) {
    Request abandoned() {
      return new Request(method, content, memoryBytes, true);
    }
  }

  private final RpcMethods methods;
  private final RpcLimits limits;
  private final CallerRole caller;
  private final Map<Long, OpenCall> open = new HashMap<>();
  private final RpcPeer peer;

  /// Requests that wait for the next turn of this connection.
  private final SequencedMap<Long, Request> queued = new LinkedHashMap<>();

  private final CallMemory.Connection account;
  private volatile @Nullable ChannelHandlerContext added;

  /// TLS keeps a connection open for seconds if the caller does not read.
  private final AtomicBoolean closingForMemory = new AtomicBoolean();

  private final RunningCalls running = new RunningCalls();
  private final TimeSlice slice = new TimeSlice();
  private long busyNanos;
  private boolean answering;
  private boolean heartbeatScheduled;
  private boolean refusalLogged;

  /// Set when the connection is being closed; frames that were already read are ignored then.
  private boolean failed;

  /// Set when the caller was notified that no further calls are executed.
  private boolean stopped;

  ServerCallHandler(
      RpcMethods methods, RpcLimits limits, CallerRole caller, RpcPeer peer, CallMemory memory) {
    this.peer = peer;
    String host = peer.address().substring(0, Math.max(0, peer.address().lastIndexOf(':')));
    account = memory.open(host, this::closeForMemory);
    this.caller = caller;
    this.methods = methods;
    this.limits = limits;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    added = context;
  }

  private void closeForMemory() {
    ChannelHandlerContext context = added;
    if (context != null && context.channel().isOpen() && !closingForMemory.getAndSet(true)) {
      context
          .executor()
          .execute(() -> {
            LOG.atWarn()
                .addKeyValue("address", peer.address())
                .log("closing RPC connection: its calls use too much memory");
            var _ = context.close();
          });
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, CallMessage.Inbound message) {
    if (failed || stopped) {
      return;
    }
    switch (message) {
      case CallMessage.Request(long call, String method, Bytes content) ->
          request(context, call, method, content);
      case CallMessage.Cancel(long call) -> {
        cancel(open.remove(call));
        release(queued.remove(call));
        stopIfAnonymousAndDone(context);
      }
      case CallMessage.Abandon(long call) -> abandon(call);
      case CallMessage.TooLong(long call, String method, long limitBytes) -> {
        fail(
            context,
            call,
            methods.permits(caller, method)
                ? new RpcException(
                    Reason.REFUSED,
                    "the request is longer than "
                        + limitBytes
                        + " bytes, the limit of the server that received it. For a value or a"
                        + " transaction, raise limits.kv_max_value_size or limits.txn_max_req_len"
                        + " on all servers")
                : refusal(caller));
        stopIfAnonymousAndDone(context);
      }
    }
  }

  private void abandon(long call) {
    OpenCall started = open.get(call);
    if (started != null) {
      started.abandon();
    } else {
      queued.computeIfPresent(call, (_, request) -> request.abandoned());
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof RpcServer.StopEvent) {
      stop(context);
    }
    super.userEventTriggered(context, event);
  }

  /// Cancels the calls in progress, whose outcome is unknown, and notifies the caller that all
  /// other unanswered calls were not executed. The caller closes the connection then.
  private void stop(ChannelHandlerContext context) {
    stopped = true;
    dropQueued();
    Map<Long, OpenCall> unanswered = HashTables.copyOf(open);
    open.clear();
    unanswered.forEach((call, started) -> {
      fail(context, call, new RpcException(Reason.LOST, "the server has stopped"));
      cancel(started);
    });
    write(context, new CallMessage.Stopping());
  }

  private void request(ChannelHandlerContext context, long call, String method, Bytes request) {
    if (caller == CallerRole.ANONYMOUS && !open.isEmpty()) {
      return; // reported as not executed when the first call ends
    }
    if (methods.permits(caller, method)) {
      // The request is held in its encoded and its decoded form. Raft has limits of its own.
      boolean counts = methods.permits(CallerRole.AGENT, method) && !isProvenServer();
      long bytes = counts ? CALL_BYTES + 2L * request.length() : 0;
      admit(context, call, new Request(method, request, bytes, false));
    } else {
      if (caller == CallerRole.AGENT && !refusalLogged && methods.handler(method).isPresent()) {
        refusalLogged = true;
        LOG.atWarn()
            .addKeyValue("method", method)
            .addKeyValue("address", context.channel().remoteAddress())
            .log("refused an RPC that requires the certificate of a server");
      }
      fail(context, call, refusal(caller));
    }
    stopIfAnonymousAndDone(context);
  }

  /// Such a caller limits the requests that it forwards by client. Counting them here as those of
  /// one caller would let a noisy client displace the sessions of the others.
  private boolean isProvenServer() {
    return caller == CallerRole.SERVER && !peer.certificate().isEmpty();
  }

  /// The error for a call that the caller's role does not permit. Another server may accept it.
  static RpcException refusal(CallerRole caller) {
    return caller == CallerRole.ANONYMOUS
        ? new RpcException(RpcException.Detail.CERTIFICATE_REQUIRED, "")
        : RpcMethods.missing(", or it requires the certificate of a server");
  }

  private void stopIfAnonymousAndDone(ChannelHandlerContext context) {
    if (caller == CallerRole.ANONYMOUS && open.isEmpty() && !stopped) {
      stop(context);
    }
  }

  private void admit(ChannelHandlerContext context, long call, Request request) {
    if (open.containsKey(call) || queued.containsKey(call)) {
      throw new IllegalArgumentException("the number of an open call was used again");
    }
    if (open.size() + queued.size() >= limits.callsPerConnection()) {
      fail(
          context,
          call,
          new RpcException(Reason.REFUSED, "too many calls are waiting for responses"));
    } else if (request.memoryBytes() > 0 && !account.reserve(request.memoryBytes())) {
      fail(context, call, new RpcException(Reason.UNREACHABLE, CallMemory.EXHAUSTED));
    } else if (caller != CallerRole.AGENT) {
      answer(context, call, request);
    } else {
      queued.put(call, request);
      answerQueued(context);
    }
  }

  /// Executes requests until the time of this turn is used up, or the caller stops reading.
  private void answerQueued(ChannelHandlerContext context) {
    if (answering) {
      return; // a response has changed the writability
    }
    int maxRunning = maxRunning();
    while (!queued.isEmpty()
        && running.count() < maxRunning
        && busyNanos < slice.nanos()
        && context.channel().isWritable()) {
      Map.Entry<Long, Request> next = queued.pollFirstEntry();
      long startNanos = System.nanoTime();
      answering = true;
      answer(context, next.getKey(), next.getValue());
      answering = false;
      busyNanos += System.nanoTime() - startNanos;
      if (busyNanos >= slice.nanos()) {
        slice.scheduleNext(context.executor(), () -> nextTurn(context));
      }
    }
    boolean heldUp = !queued.isEmpty() && running.count() >= maxRunning;
    if (heldUp) {
      running.holdUpOthers(context.executor(), () -> answerQueued(context));
    }
    // The caller's cancellations should arrive while calls are held up.
    boolean reads = queued.isEmpty() || (heldUp && queued.size() < MAX_QUEUED);
    InputPacer.setReading(context, reads && context.channel().isWritable());
    if (queued.size() >= MAX_QUEUED && !heartbeatScheduled) {
      scheduleHeartbeat(context);
    }
  }

  /// Sends heartbeats while the queue is full, because the caller's requests for them are not read.
  private void scheduleHeartbeat(ChannelHandlerContext context) {
    heartbeatScheduled = true;
    Runnable heartbeat =
        () -> {
          heartbeatScheduled = false;
          if (context.channel().isWritable()) {
            write(context, new CallMessage.Heartbeat());
            answerQueued(context);
          }
        };
    var _ =
        context
            .executor()
            .schedule(heartbeat, CallFrameCodec.HEARTBEAT_INTERVAL_NANOS, TimeUnit.NANOSECONDS);
  }

  private int maxRunning() {
    return Math.max(MIN_RUNNING, MAX_RUNNING / account.connectionsOfHost());
  }

  private void nextTurn(ChannelHandlerContext context) {
    busyNanos = 0;
    answerQueued(context);
  }

  private void release(@Nullable Request request) {
    if (request != null) {
      account.release(request.memoryBytes());
    }
  }

  private void dropQueued() {
    queued.values().forEach(this::release);
    queued.clear();
  }

  private void answer(ChannelHandlerContext context, long call, Request request) {
    String method = request.method();
    CallMemory.Connection.Call allowance = account.new Call(request.memoryBytes());
    CompletableFuture<Bytes> answer;
    try {
      RpcHandler handler = methods.handler(method).orElseThrow(() -> RpcMethods.missing(""));
      answer =
          ScopedValue.where(RpcServer.LOOP_OF_CALL, context.channel().eventLoop())
              .where(CallAllowance.CURRENT, allowance)
              .call(() -> peer.calls(() -> handler.answer(request.content())));
    } catch (RuntimeException e) {
      allowance.end();
      fail(context, call, toRpcException(method, e));
      return;
    }
    // Also for a cancelled call, which gets no response.
    var _ = answer.whenComplete((_, _) -> allowance.end());
    if (caller == CallerRole.AGENT && answer instanceof RunningCall shared) {
      int generation = running.begin();
      shared.whenIdle(() ->
          onEventLoop(
              context,
              () -> {
                running.end(generation);
                answerQueued(context);
              }));
    }
    var started = new OpenCall(answer);
    open.put(call, started);
    if (request.isAbandoned()) {
      started.abandon();
    }
    started.whenAnswered((bytes, failure) -> {
      allowance.end(); // first, so that the response does not count twice
      if (bytes == null) {
        onEventLoop(context, () -> end(context, call, toRpcException(method, failure)));
      } else {
        respond(context, call, bytes);
      }
    });
  }

  private static void onEventLoop(ChannelHandlerContext context, Runnable task) {
    if (context.executor().inEventLoop()) {
      task.run();
    } else {
      context.executor().execute(task);
    }
  }

  /// Counts a response before it waits for the event loop. One without room fails with an unknown
  /// outcome, because its call was executed. Any thread.
  private void respond(ChannelHandlerContext context, long call, Bytes answer) {
    int length = answer.length();

    if (length > limits.messageBytes()) {
      onEventLoop(
          context,
          () ->
              end(
                  context,
                  call,
                  new RpcException(
                      Reason.REFUSED, "the response exceeds the maximum message length")));
    } else if (length > CALL_BYTES && !account.reserveResponse(length)) {
      onEventLoop(
          context,
          () ->
              end(
                  context,
                  call,
                  new RpcException(
                      Reason.LOST, "the unsent responses to this agent use too much memory")));
    } else {
      ChannelPromise written = countedUntilWritten(context, length);
      onEventLoop(
          context,
          () -> {
            if (open.remove(call) == null) {
              var _ = written.trySuccess(); // the call was cancelled
            } else {
              var _ = context.writeAndFlush(new CallMessage.Response(call, answer), written);
              stopIfAnonymousAndDone(context);
            }
          });
    }
  }

  private ChannelPromise countedUntilWritten(ChannelHandlerContext context, int length) {
    ChannelPromise written =
        length > MemoryBudget.SMALL_BYTES
            ? account
                .chargeUnsent(context, length)
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
            : closingOnFailure(context);
    if (length > CALL_BYTES) {
      var _ = written.addListener(_ -> account.releaseResponse(length));
    }
    return written;
  }

  private void end(ChannelHandlerContext context, long call, RpcException error) {
    if (open.remove(call) != null) {
      fail(context, call, error);
      stopIfAnonymousAndDone(context);
    }
  }

  private static void fail(ChannelHandlerContext context, long call, RpcException error) {
    write(context, new CallMessage.Failure(call, error));
  }

  private static void write(ChannelHandlerContext context, CallMessage.Outbound message) {
    var _ = context.writeAndFlush(message, closingOnFailure(context));
  }

  /// With a void promise, Netty would log a warning for each frame that a closed connection loses.
  private static ChannelPromise closingOnFailure(ChannelHandlerContext context) {
    return context.newPromise().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  private static RpcException toRpcException(String method, @Nullable Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof RpcException expected) {
      return expected;
    }
    LOG.atWarn().addKeyValue("method", method).setCause(cause).log("RPC failed");
    return new RpcException(
        Reason.LOST, "internal error, see the log of the agent that was called");
  }

  private static void cancel(@Nullable OpenCall call) {
    if (call != null) {
      call.cancel();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    answerQueued(context);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    dropQueued();
    Map<Long, OpenCall> calls = HashTables.copyOf(open);
    open.clear();
    calls.values().forEach(ServerCallHandler::cancel);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.atDebug()
        .addKeyValue("address", context.channel().remoteAddress())
        .setCause(cause)
        .log("RPC connection failed");
    failed = true;
    var _ = context.close();
  }
}

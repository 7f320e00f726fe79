package org.consulkv.consensus.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consulkv.runtime.Bytes;
import org.consulkv.runtime.MemoryBudget;
import org.consulkv.runtime.OutputBudget;
import org.consulkv.runtime.rpc.CallerRole;
import org.consulkv.runtime.rpc.RpcException;
import org.consulkv.runtime.rpc.RpcException.Reason;
import org.consulkv.runtime.rpc.RpcMethods;
import org.consulkv.runtime.rpc.RpcMethods.RpcHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes the calls of one connection. No further requests are read while the caller does not
/// read responses. While a long request is being received, heartbeats show the caller that its
/// bytes arrive.
///
/// An anonymous caller gets one call per connection, so its next call presents the certificate that
/// it may have by then.
///
/// Threading: confined to the event loop of the connection; responses complete on any thread.
final class ServerCallHandler extends SimpleChannelInboundHandler<ByteBuf> {
  private static final Logger LOG = LoggerFactory.getLogger(ServerCallHandler.class);

  /// Shorter than the heartbeat interval of any caller.
  private static final long HEARTBEAT_INTERVAL_NANOS = Duration.ofMillis(50).toNanos();

  private final RpcMethods methods;
  private final RpcLimits limits;
  private final CallerRole caller;
  private final Map<Long, CompletableFuture<Bytes>> open = new HashMap<>();
  private boolean frameReceived;
  private boolean refusalLogged;

  /// Set when the connection is being closed; frames that were already read are ignored then.
  private boolean failed;

  /// Set when the caller was notified that no further calls are executed.
  private boolean stopped;

  private long lastHeartbeatNanos = System.nanoTime();

  ServerCallHandler(RpcMethods methods, RpcLimits limits, CallerRole caller) {
    this.caller = caller;
    this.methods = methods;
    this.limits = limits;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
    if (failed || stopped) {
      return;
    }
    frameReceived = true;
    byte type = frame.readByte();
    long call = frame.readLong();
    switch (type) {
      case Frame.REQUEST -> request(context, call, Frame.method(frame), Frame.content(frame));
      case Frame.CANCEL -> {
        cancel(open.remove(call));
        stopIfAnonymousAndDone(context);
      }
      case Frame.PING -> write(context, Frame.empty(context.alloc(), Frame.PONG, call));
      default -> LOG.debug("ignored a frame of unknown type: type={}", type);
    }
  }

  /// Sends a heartbeat if the bytes belong to an unfinished request: heartbeats that the caller
  /// requests come after it.
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    long nowNanos = System.nanoTime();
    if (!frameReceived && nowNanos - lastHeartbeatNanos > HEARTBEAT_INTERVAL_NANOS) {
      lastHeartbeatNanos = nowNanos;
      write(context, Frame.empty(context.alloc(), Frame.PONG, 0));
    }
    frameReceived = false;
    context.fireChannelReadComplete();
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
    Map<Long, CompletableFuture<Bytes>> unanswered = Map.copyOf(open);
    open.clear();
    unanswered.forEach((call, answer) -> {
      fail(context, call, new RpcException(Reason.LOST, "the server has stopped"));
      cancel(answer);
    });
    write(context, Frame.empty(context.alloc(), Frame.STOPPING, 0));
  }

  private void request(ChannelHandlerContext context, long call, String method, Bytes request) {
    if (caller == CallerRole.ANONYMOUS && !open.isEmpty()) {
      return; // reported as not executed when the first call ends
    }
    if (methods.permits(caller, method)) {
      answer(context, call, method, request);
    } else {
      if (caller == CallerRole.AGENT && !refusalLogged && methods.handler(method).isPresent()) {
        refusalLogged = true;
        LOG.warn(
            "refused an RPC that requires the certificate of a server: method={} from={}",
            method,
            context.channel().remoteAddress());
      }
      fail(context, call, refusal(caller, method));
    }
    stopIfAnonymousAndDone(context);
  }

  /// The error for a call that the caller's role does not permit. Another server may accept it.
  static RpcException refusal(CallerRole caller, String method) {
    return new RpcException(
        Reason.UNREACHABLE,
        caller == CallerRole.ANONYMOUS
            ? CallerRole.CERTIFICATE_REQUIRED
            : "unknown method " + method + ", or it requires the certificate of a server");
  }

  private void stopIfAnonymousAndDone(ChannelHandlerContext context) {
    if (caller == CallerRole.ANONYMOUS && open.isEmpty() && !stopped) {
      stop(context);
    }
  }

  private void answer(ChannelHandlerContext context, long call, String method, Bytes request) {
    if (open.size() >= limits.callsPerConnection()) {
      fail(
          context,
          call,
          new RpcException(Reason.REFUSED, "too many calls are waiting for responses"));
      return;
    }
    @Nullable RpcHandler handler = methods.handler(method).orElse(null);
    if (handler == null) {
      fail(context, call, new RpcException(Reason.UNREACHABLE, "unknown method " + method));
      return;
    }
    CompletableFuture<Bytes> answer;
    try {
      answer = handler.answer(request);
    } catch (RuntimeException e) {
      fail(context, call, toRpcException(method, e));
      return;
    }
    open.put(call, answer);
    var _ =
        answer.whenComplete((bytes, failure) -> {
          if (context.executor().inEventLoop()) {
            end(context, call, method, bytes, failure);
          } else {
            context.executor().execute(() -> end(context, call, method, bytes, failure));
          }
        });
  }

  private void end(
      ChannelHandlerContext context,
      long call,
      String method,
      @Nullable Bytes answer,
      @Nullable Throwable failure) {
    if (open.remove(call) == null) {
      return; // the call was cancelled
    }
    if (answer == null) {
      fail(context, call, toRpcException(method, failure));
    } else if (answer.length() > limits.messageBytes()) {
      fail(
          context,
          call,
          new RpcException(Reason.REFUSED, "the response exceeds the maximum message length"));
    } else if (answer.length() > MemoryBudget.SMALL_BYTES) {
      ByteBuf frame = Frame.response(context.alloc(), call, answer);
      var charge = OutputBudget.PROCESS.charge(answer.length(), OutputBudget.Shared.NONE);
      var _ =
          context
              .writeAndFlush(frame)
              .addListener(_ -> charge.end())
              .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    } else {
      write(context, Frame.response(context.alloc(), call, answer));
    }
    stopIfAnonymousAndDone(context);
  }

  private static void fail(ChannelHandlerContext context, long call, RpcException error) {
    write(context, Frame.failure(context.alloc(), call, error));
  }

  private static void write(ChannelHandlerContext context, ByteBuf frame) {
    var _ = context.writeAndFlush(frame, context.voidPromise());
  }

  private static RpcException toRpcException(String method, @Nullable Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof RpcException expected) {
      return expected;
    }
    LOG.warn("RPC failed: method={}", method, cause);
    return new RpcException(
        Reason.LOST, "internal error, see the log of the agent that was called");
  }

  private static void cancel(@Nullable CompletableFuture<Bytes> call) {
    if (call != null) {
      call.cancel(false);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    context.channel().config().setAutoRead(context.channel().isWritable());
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    Map<Long, CompletableFuture<Bytes>> call = Map.copyOf(open);
    open.clear();
    call.values().forEach(ServerCallHandler::cancel);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("RPC connection failed: from={}", context.channel().remoteAddress(), cause);
    failed = true;
    var _ = context.close();
  }
}

package org.consulkv.interop.rpc.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.timeout.IdleStateEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.interop.rpc.transport.CallFormat.Header;
import org.consulkv.interop.rpc.transport.RequestReader.Received;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.rpc.CallMessage;
import org.jspecify.annotations.Nullable;

/// Converts between Consul's calls and the [CallMessage]s that the server port executes. Subclasses
/// carry their bytes.
///
/// When the server stops, calls that it has not executed get the error that makes an agent repeat
/// them on another server. The connection stays open for that until the port closes it.
///
/// Threading: confined to the event loop of the connection.
abstract class CallCodec extends ChannelDuplexHandler {
  private final CallFormat format;
  private final Map<Long, Header> unanswered = new HashMap<>();
  private MemoryBudget.@Nullable Transfer memory;
  private boolean stopping;
  private boolean failed;

  CallCodec(CallFormat format) {
    this.format = format;
  }

  /// Consumes all of the input.
  abstract void decode(ChannelHandlerContext context, ByteBuf in) throws MalformedException;

  /// Sends a reply, and completes the promise when all of it was written.
  ///
  /// @param counted whether the port counts the memory of this reply
  abstract void send(
      ChannelHandlerContext context,
      long call,
      ByteBuf reply,
      boolean counted,
      ChannelPromise written);

  /// Called for each period without input.
  abstract void idle(ChannelHandlerContext context, boolean first);

  /// Called after the calls that were open when the server stopped have been answered.
  void stopped(ChannelHandlerContext context) {}

  final RequestReader newReader() {
    return new RequestReader(format);
  }

  final boolean hasOpenCalls() {
    return !unanswered.isEmpty();
  }

  final boolean hasFailed() {
    return failed;
  }

  final void execute(ChannelHandlerContext context, long call, Received request) {
    unanswered.put(call, request.header());
    if (stopping) {
      fail(context, call, CallFormat.notExecuted(), context.newPromise());
      context.flush();
    } else {
      context.fireChannelRead(request.message());
    }
  }

  final void cancel(ChannelHandlerContext context, long call) {
    if (unanswered.remove(call) != null) {
      context.fireChannelRead(new CallMessage.Cancel(call));
    }
  }

  /// Reports the memory that the port does not count as that of calls. The budget may close the
  /// connection.
  final void hold(ChannelHandlerContext context, long receivedBytes, long memoryBytes) {
    if (memoryBytes <= MemoryBudget.SMALL_BYTES || failed) {
      release();
      return;
    }
    if (memory == null) {
      memory = MemoryBudget.INPUT.begin(() -> context.executor().execute(() -> close(context)));
    }
    if (!memory.progress(receivedBytes, memoryBytes)) {
      close(context);
    }
  }

  private void release() {
    if (memory != null) {
      memory.end();
      memory = null;
    }
  }

  /// Closes the socket below TLS, which would wait for a caller that does not read.
  final void close(ChannelHandlerContext context) {
    failed = true;
    if (context.channel().isOpen()) {
      var _ = context.pipeline().firstContext().close();
    }
  }

  @Override
  public final void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf in = (ByteBuf) message;
    try {
      if (!failed) {
        decode(context, in);
      }
    } catch (MalformedException e) {
      exceptionCaught(context, e);
    } finally {
      in.release();
    }
  }

  @Override
  public final void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    switch ((CallMessage.Outbound) message) {
      case CallMessage.Response(long call, Bytes content) -> {
        Header request = unanswered.remove(call);
        if (request == null) {
          boolean _ = promise.trySuccess();
        } else {
          send(context, call, format.reply(request, content), true, promise);
        }
      }
      case CallMessage.Failure(long call, RpcException error) ->
          fail(context, call, error, promise);
      case CallMessage.Heartbeat _ -> promise.trySuccess();
      case CallMessage.Stopping _ -> {
        stopping = true;
        for (long call : List.copyOf(unanswered.keySet())) {
          fail(context, call, CallFormat.notExecuted(), context.newPromise());
        }
        boolean _ = promise.trySuccess();
        stopped(context);
      }
    }
  }

  private void fail(
      ChannelHandlerContext context, long call, RpcException error, ChannelPromise written) {
    Header request = unanswered.remove(call);
    if (request == null) {
      boolean _ = written.trySuccess();
    } else {
      send(context, call, format.failure(request, error), false, written);
    }
  }

  @Override
  public final void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent idle) {
      idle(context, idle.isFirst());
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    failed = true;
    unanswered.clear();
    release();
    context.fireChannelInactive();
  }

  @Override
  public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    failed = true;
    context.fireExceptionCaught(cause);
  }
}

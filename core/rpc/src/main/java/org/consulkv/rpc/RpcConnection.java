package org.consulkv.rpc;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLHandshakeException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.net.SourceAddress;
import org.consulkv.net.CertificateRefusal;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcClient.PeerCheck;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.jspecify.annotations.Nullable;

/// A connection to another agent. It is not reopened after it was closed; [RpcConnections] creates
/// another one for the next call.
///
/// Threading: thread-safe; the fields are confined to `loop`.
final class RpcConnection {
  /// A connection on which no call waits asks for a heartbeat only after this many silent
  /// intervals.
  private static final int IDLE_INTERVALS = 5;

  /// The connection is closed after this many further intervals without any received byte.
  private static final int MAX_SILENT_INTERVALS = 3;

  private static final int MAX_UNFLUSHED_WRITES = 256;

  private final InetSocketAddress to;
  private final EventLoop loop;
  private final @Nullable RpcTls tls;
  private final RpcLimits limits;
  private final Consumer<RpcConnection> ended;

  /// The call of the [PeerCheck]. Until it is answered, the connection is not ready.
  private final @Nullable RpcCall probe;

  private final CompletableFuture<Optional<String>> checked;
  private final Map<Long, RpcCall> calls = new HashMap<>();
  private @Nullable Channel channel;
  private boolean reached; // the TCP connection was opened
  private boolean isOpen; // and its TLS handshake has ended
  private boolean ready;
  private boolean closed;
  private String failure = "the connection is closed";

  /// Set if the other machine has refused the connection or this agent's certificate. It is the
  /// cause of the errors of all calls.
  private @Nullable Exception refusal;

  private long lastId;
  private long lastUseNanos = System.nanoTime();
  private int idleIntervals;
  private int silentIntervals;

  /// @param check null to send calls as soon as the connection is open
  /// @param ended called on the loop before the calls fail, so that no further calls use this
  ///   connection
  RpcConnection(
      SourceAddress source,
      InetSocketAddress to,
      EventLoop loop,
      @Nullable RpcTls tls,
      RpcLimits limits,
      @Nullable PeerCheck check,
      Consumer<RpcConnection> ended) {
    this.to = to;
    this.loop = loop;
    this.tls = tls;
    this.limits = limits;
    this.ended = ended;
    if (check == null) {
      probe = null;
      checked = CompletableFuture.completedFuture(Optional.empty());
    } else {
      probe = new RpcCall(to, check.method(), Bytes.EMPTY, check.timeout());
      checked = probe.handle((answer, error) -> probed(check, answer, error));
      send(probe);
    }
    run(() -> connect(source));
  }

  /// Sends the calls that have waited for the check, or fails them with its error: a client agent
  /// renews its certificate if that error reports a refusal. They fail at once, because the
  /// server's next frame may end the connection with another error.
  private Optional<String> probed(PeerCheck check, Bytes answer, @Nullable Throwable error) {
    Optional<String> reason;
    if (error == null) {
      reason = check.refusalReason().apply(answer);
    } else if (error instanceof RpcException failed && failed.reason() == Reason.REFUSED) {
      reason = Optional.empty();
    } else {
      reason = Optional.of("the server has not identified itself: " + error.getMessage());
      // Only the server's answer has this detail, so this runs on the loop.
      if (error instanceof RpcException failed
          && failed.has(RpcException.Detail.CERTIFICATE_REQUIRED)) {
        refusal = failed;
      }
    }
    reason.ifPresentOrElse(
        loop.inEventLoop() ? this::end : this::close, () -> run(this::sendWaiting));
    return reason;
  }

  /// Completes with the reason why the other agent must not be called, if there is one.
  CompletableFuture<Optional<String>> checked() {
    return checked;
  }

  void send(RpcCall call) {
    call.assignTo(this);
    try {
      loop.execute(() -> start(call));
    } catch (RejectedExecutionException stopping) {
      call.fail(Reason.UNREACHABLE, "this agent is stopping");
    }
  }

  /// Reports that the client of a call has left. If the call still waits for the connection, the
  /// report follows its request.
  void abandon(RpcCall call) {
    run(() -> {
      if (call.isAbandoned() || !calls.containsKey(call.id())) {
        return;
      }
      call.markAbandoned();
      if (ready && channel != null) {
        writeAbandon(channel, call);
        channel.flush();
      }
    });
  }

  void close(String reason) {
    run(() -> end(reason));
  }

  private void run(Runnable step) {
    try {
      loop.execute(step);
    } catch (RejectedExecutionException stopping) {
      // The loop closed the connection when it stopped.
    }
  }

  private void connect(SourceAddress source) {
    InetSocketAddress remote =
        to.isUnresolved() ? new InetSocketAddress(to.getHostString(), to.getPort()) : to;
    ChannelFuture connecting =
        new Bootstrap()
            .group(loop)
            .channel(SocketTransport.best().connecting())
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) limits.connectTimeout().toMillis())
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel opened) {
                    prepare(opened.pipeline());
                  }
                })
            .connect(remote, source.toward(remote));
    channel = connecting.channel();
    var _ =
        connecting.addListener(done -> {
          if (!done.isSuccess()) {
            if (done.cause() instanceof ConnectException e
                && !(e instanceof ConnectTimeoutException)) {
              refusal = e;
            }
            end(connectError(done.cause()));
          } else if (tls == null) {
            connected();
          } else {
            reached = true;
          }
        });
  }

  /// Removes the native function and the address that Netty adds to the text of the system.
  private static String connectError(Throwable failure) {
    return String.valueOf(failure.getMessage())
        .replaceAll("^\\w+\\(\\.\\.\\) failed[^:]*: |: \\S*/\\S+$", "");
  }

  private void prepare(ChannelPipeline pipeline) {
    if (tls != null) {
      var encryption = new SslHandler(tls.outgoing());
      encryption.setHandshakeTimeoutMillis(2 * limits.connectTimeout().toMillis());
      pipeline.addLast(
          encryption,
          new CertificateGuard(
              tls.callers()::verifyServer,
              HandshakeFailures.OUTGOING,
              _ -> end("the certificate of the server is no longer trusted")));
      var _ =
          encryption
              .handshakeFuture()
              .addListener(done -> {
                if (done.isSuccess()) {
                  connected();
                } else {
                  if (reached) {
                    HandshakeFailures.OUTGOING.log(to, done.cause());
                  }
                  handshakeFailed(done.cause());
                }
              });
    }
    pipeline
        .addLast(new ActivityDetector(limits.heartbeatInterval()))
        .addLast(new FlushConsolidationHandler(MAX_UNFLUSHED_WRITES, true))
        .addLast(new LengthFieldBasedFrameDecoder(limits.messageBytes() + 1024, 0, 4, 0, 4))
        .addLast(new ResponseHandler());
  }

  /// Calls do not get the original cause, whose message may contain a request with its token.
  private void handshakeFailed(Throwable cause) {
    if (closed) {
      return;
    }
    String error = "TLS handshake failed: " + HandshakeFailures.reason(cause);
    refusal =
        new SSLHandshakeException(
            error, AsyncErrors.find(cause, CertificateRefusal.class).orElse(null));
    end(error);
  }

  private void connected() {
    Channel open = channel;
    if (closed || open == null) {
      return;
    }
    isOpen = true;
    failure = "the connection was lost";
    var _ = open.write(Frame.preface(Frame.CALLS), open.voidPromise());
    if (probe == null) {
      sendWaiting();
    } else {
      write(open, probe);
      open.flush();
    }
  }

  /// Sends the calls that were waiting for the connection.
  private void sendWaiting() {
    Channel open = channel;
    if (closed || open == null) {
      return;
    }
    ready = true;
    new ArrayList<>(calls.values()).forEach(call -> write(open, call));
    open.flush();
  }

  private void start(RpcCall call) {
    if (closed) {
      call.fail(Reason.UNREACHABLE, failure, refusal);
      return;
    }
    if (calls.size() >= limits.callsPerConnection()) {
      call.fail(Reason.UNREACHABLE, "too many calls are waiting for responses");
      return;
    }
    lastUseNanos = System.nanoTime();
    long id = ++lastId;
    calls.put(id, call);
    call.start(
        id, loop.schedule(() -> timedOut(call), call.limit().toNanos(), TimeUnit.NANOSECONDS));
    var _ =
        call.whenComplete((_, _) -> {
          if (call.isCancelled()) {
            run(() -> cancel(call));
          }
        });
    if (ready && channel != null) {
      write(channel, call);
      channel.flush();
    }
  }

  private void write(Channel open, RpcCall call) {
    ByteBuf request = Frame.request(open.alloc(), call.id(), call.method(), call.request());
    var _ =
        open.write(request)
            .addListener(done -> {
              if (!done.isSuccess() && calls.remove(call.id()) != null) {
                String error = closed ? failure : String.valueOf(done.cause().getMessage());
                call.fail(Reason.UNREACHABLE, error);
              }
            });
    if (call.isAbandoned()) {
      writeAbandon(open, call);
    }
  }

  private static void writeAbandon(Channel open, RpcCall call) {
    var _ = open.write(Frame.empty(open.alloc(), Frame.ABANDON, call.id()), open.voidPromise());
  }

  private void timedOut(RpcCall call) {
    if (ready) {
      cancel(call);
      call.fail(Reason.LOST, "timed out waiting for the response");
    } else if (calls.remove(call.id()) != null) {
      call.fail(Reason.UNREACHABLE, "timed out waiting for the connection");
    }
  }

  private void cancel(RpcCall call) {
    call.cancelTimeout();
    if (calls.remove(call.id()) != null && ready && channel != null) {
      var _ =
          channel.writeAndFlush(
              Frame.empty(channel.alloc(), Frame.CANCEL, call.id()), channel.voidPromise());
    }
  }

  private void end(String error) {
    end(error, ready ? Reason.LOST : Reason.UNREACHABLE);
  }

  /// @param reason outcome of the unanswered calls
  private void end(String error, Reason reason) {
    if (closed) {
      return;
    }
    closed = true;
    ready = false;
    failure = error;
    ended.accept(this);
    if (channel != null) {
      var _ = channel.close(); // fails unfinished writes: these calls were not executed
    }
    List<RpcCall> lost = List.copyOf(calls.values());
    calls.clear();
    lost.forEach(call -> call.fail(reason, error, refusal));
  }

  private void heartbeatDue(ChannelHandlerContext context) {
    boolean unused =
        calls.isEmpty() && System.nanoTime() - lastUseNanos > limits.idleTimeout().toNanos();
    if (unused) {
      end("closed after being idle");
    } else if (silentIntervals == 0 && isIdle() && idleIntervals < IDLE_INTERVALS - 1) {
      idleIntervals++;
    } else if (++silentIntervals >= MAX_SILENT_INTERVALS) {
      // After an orderly close, the kernel would still deliver the calls when the network returns.
      boolean _ = context.channel().config().setOption(ChannelOption.SO_LINGER, 0);
      end("no heartbeat received");
    } else if (ready) {
      var _ =
          context.writeAndFlush(Frame.empty(context.alloc(), Frame.PING, 0), context.voidPromise());
    }
  }

  private boolean isIdle() {
    return calls.values().stream().allMatch(call -> call.limit().equals(RpcClient.HELD));
  }

  /// Resets the heartbeat counter for every received byte.
  private final class ActivityDetector extends IdleStateHandler {
    ActivityDetector(Duration interval) {
      super(interval.toMillis(), 0, 0, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
      idleIntervals = 0;
      silentIntervals = 0;
      super.channelRead(context, bytes);
    }
  }

  /// Handles received frames.
  private final class ResponseHandler extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
      byte type = frame.readByte();
      long id = frame.readLong();
      if (type == Frame.STOPPING) {
        end("the server is stopping", Reason.UNREACHABLE);
        return;
      }
      if (type != Frame.RESPONSE && type != Frame.FAILURE) {
        return;
      }
      RpcCall call = calls.remove(id);
      if (call == null) {
        return; // it timed out or was cancelled
      }
      lastUseNanos = System.nanoTime();
      if (type == Frame.RESPONSE) {
        call.respond(Frame.content(frame));
      } else {
        call.fail(Frame.failure(frame));
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof IdleStateEvent) {
        heartbeatDue(context);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      end(failure);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (isOpen && cause.getCause() instanceof SSLHandshakeException) {
        // In TLS 1.3, a server refuses our certificate after our side of the handshake has ended.
        HandshakeFailures.OUTGOING.log(to, cause);
      }
      end(String.valueOf(cause.getMessage()));
    }
  }
}

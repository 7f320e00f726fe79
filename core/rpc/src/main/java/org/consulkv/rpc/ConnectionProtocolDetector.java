package org.consulkv.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Determines from the first bytes of an incoming connection whether it carries calls or a stream,
/// and installs the handlers for it.
///
/// Threading: confined to the event loop of the connection.
final class ConnectionProtocolDetector extends ByteToMessageDecoder {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionProtocolDetector.class);

  /// A connection that receives nothing for this long, not even a heartbeat, is closed.
  private static final int READ_TIMEOUT_SECONDS = 30;

  /// Number of responses that may share one flush.
  static final int MAX_UNFLUSHED_WRITES = 256;

  private static final int PREFACE_BYTES = 5;

  /// The first byte of a TLS connection (RFC 8446, section 5.1).
  static final int TLS_HANDSHAKE = 22;

  /// Space for the header of a frame and the name of a method.
  private static final int HEADER_BYTES = 1024;

  /// Limits for callers without a certificate, which can only request one.
  static final int ANONYMOUS_REQUEST_BYTES = 64 << 10;

  private static final int ANONYMOUS_CONNECTION_SECONDS = 30;

  private final RpcMethods methods;
  private final Optional<RpcTls> tls;
  private final RpcLimits limits;
  private final FairQueue streams;
  private final @Nullable EventLoopGroup streamLoops;
  private boolean moving;
  private @Nullable Future<?> timeout;

  private ConnectionProtocolDetector(
      RpcMethods methods,
      Optional<RpcTls> tls,
      RpcLimits limits,
      FairQueue streams,
      @Nullable EventLoopGroup streamLoops) {
    this.streamLoops = streamLoops;
    this.tls = tls;
    this.methods = methods;
    this.limits = limits;
    this.streams = streams;
  }

  /// Installs the handlers of a new connection.
  ///
  /// @param streams one permit per stream that may be open
  /// @param streamLoops null to leave a stream on the loop that has accepted it
  static void accept(
      ChannelPipeline pipeline,
      RpcMethods methods,
      Optional<RpcTls> tls,
      RpcLimits limits,
      FairQueue streams,
      @Nullable EventLoopGroup streamLoops) {
    pipeline.addLast(new ReadTimeoutHandler(READ_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    if (methods.otherProtocol().orElse(null) instanceof ForeignProtocol other) {
      pipeline.addLast(
          new ForeignProtocolDetector(
              other, new ForeignConnection(pipeline, tls, limits, streams)));
    }
    tls.ifPresent(encryption ->
        pipeline.addLast(
            new OptionalTlsHandler(encryption, limits.handshakeTimeout()),
            encryption.callerGuard()));
    pipeline.addLast(new ConnectionProtocolDetector(methods, tls, limits, streams, streamLoops));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    startTimeout(context);
  }

  /// The caller has the full time again after the TLS handshake.
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event == SslHandshakeCompletionEvent.SUCCESS) {
      startTimeout(context);
    }
    super.userEventTriggered(context, event);
  }

  private void startTimeout(ChannelHandlerContext context) {
    cancelTimeout();
    timeout =
        context
            .executor()
            .schedule(
                () -> timedOut(context), limits.handshakeTimeout().toNanos(), TimeUnit.NANOSECONDS);
  }

  private void cancelTimeout() {
    if (timeout != null) {
      timeout.cancel(false);
    }
  }

  /// Closes the connection, unless a TLS handshake is in progress, which has its own timeout.
  private static void timedOut(ChannelHandlerContext context) {
    SslHandler encryption = context.pipeline().get(SslHandler.class);
    if (encryption == null || encryption.handshakeFuture().isDone()) {
      LOG.atWarn()
          .addKeyValue("address", context.channel().remoteAddress())
          .log("closing RPC connection: no request within limits.rpc_handshake_timeout");
      var _ = context.close();
    }
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    cancelTimeout();
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (moving || in.readableBytes() < PREFACE_BYTES) {
      return;
    }
    int magic = in.readInt();
    if (magic != Frame.MAGIC) {
      reject(context, in, magic >>> (3 * Byte.SIZE));
      return;
    }
    byte kind = in.readByte();
    CallerRole caller = caller(context.pipeline(), tls);
    RpcPeer peer = peer(context.pipeline(), tls, caller);
    boolean anonymous = caller == CallerRole.ANONYMOUS;
    if (anonymous) {
      limitLifetime(context.channel());
    }
    switch (kind) {
      case Frame.CALLS -> {
        OutputPacer.addIfEncrypted(context.pipeline());
        serve(
            context,
            new CallDecoder(
                HEADER_BYTES + (anonymous ? ANONYMOUS_REQUEST_BYTES : limits.messageBytes()),
                method -> methods.maxRequestBytes(caller, method)),
            new CallFrameCodec(),
            new ServerCallHandler(methods, limits, caller, peer, CallMemory.PROCESS));
      }
      case Frame.STREAM ->
          serveOnStreamLoop(
              context,
              new FrameDecoder(HEADER_BYTES + 2 * Frame.CHUNK, 4, MemoryBudget.INPUT),
              new ServerStreamHandler(methods, streams, caller, peer));
      default -> reject(context, in, kind);
    }
  }

  static CallerRole caller(ChannelPipeline pipeline, Optional<RpcTls> tls) {
    if (tls.isEmpty() || !tls.get().verifyIncoming()) {
      return CallerRole.SERVER;
    }
    SslHandler encryption = pipeline.get(SslHandler.class);
    return encryption == null
        ? CallerRole.ANONYMOUS
        : tls.get().roleOf(encryption.engine().getSession());
  }

  /// The certificate of an anonymous caller is not trusted, so it proves nothing.
  static RpcPeer peer(ChannelPipeline pipeline, Optional<RpcTls> tls, CallerRole caller) {
    String address =
        pipeline.channel().remoteAddress() instanceof InetSocketAddress remote
            ? AddressFormat.hostPort(AddressFormat.ip(remote.getAddress()), remote.getPort())
            : "";
    SslHandler encryption = pipeline.get(SslHandler.class);
    boolean server = caller == CallerRole.SERVER;
    if (encryption == null
        || caller == CallerRole.ANONYMOUS
        || !tls.orElseThrow().verifyIncoming()) {
      return new RpcPeer(address, "", "", server, "");
    }
    try {
      List<X509Certificate> chain = RpcTls.chainOf(encryption.engine().getSession());
      X509Certificate leaf = chain.getFirst();
      return new RpcPeer(
          address,
          leaf.getSubjectX500Principal().getName(),
          leaf.getSerialNumber().toString(16),
          server,
          server ? "" : tls.orElseThrow().callers().nodeOf(chain));
    } catch (SSLPeerUnverifiedException e) {
      throw new IllegalStateException("a caller with a role has no certificate", e);
    }
  }

  static void limitLifetime(Channel channel) {
    Future<?> end =
        channel
            .eventLoop()
            .schedule(
                () -> {
                  var _ = channel.close();
                },
                ANONYMOUS_CONNECTION_SECONDS,
                TimeUnit.SECONDS);
    var _ = channel.closeFuture().addListener(_ -> end.cancel(false));
  }

  /// Moves the connection to another event loop first. A stream keeps its loop busy with
  /// encryption, which would delay the calls of all agents, and those of Raft.
  private void serveOnStreamLoop(ChannelHandlerContext context, ChannelHandler... handlers) {
    EventLoopGroup loops = streamLoops;
    if (loops == null) {
      serve(context, handlers);
      return;
    }
    Channel channel = context.channel();
    moving = true;
    cancelTimeout();
    channel.config().setAutoRead(false);
    context.pipeline().remove(ReadTimeoutHandler.class);
    ChannelFutureListener resume =
        registered -> {
          if (registered.isSuccess() && !context.isRemoved()) {
            context
                .pipeline()
                .addFirst(new ReadTimeoutHandler(READ_TIMEOUT_SECONDS, TimeUnit.SECONDS));
            channel.config().setAutoRead(true);
            serve(context, handlers);
          }
        };
    var _ =
        channel
            .deregister()
            .addListener(_ -> {
              if (channel.isOpen()) {
                var _ = loops.register(channel).addListener(resume);
              }
            });
  }

  private void serve(ChannelHandlerContext context, ChannelHandler... handlers) {
    context
        .pipeline()
        .addLast(new FlushConsolidationHandler(MAX_UNFLUSHED_WRITES, true))
        .addLast(handlers)
        .remove(this);
  }

  private void reject(ChannelHandlerContext context, ByteBuf in, int unrecognized) {
    SocketAddress peer = context.channel().remoteAddress();
    if (tls.isEmpty() && unrecognized == TLS_HANDSHAKE) {
      HandshakeFailures.INCOMING.log(peer, "the peer uses TLS, but this agent has no certificate");
    } else {
      LOG.atError()
          .addKeyValue("byte", unrecognized)
          .addKeyValue("address", peer)
          .log("unrecognized RPC byte");
    }
    in.skipBytes(in.readableBytes());
    var _ = context.close();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.atDebug()
        .addKeyValue("address", context.channel().remoteAddress())
        .setCause(cause)
        .log("RPC connection failed");
    var _ = context.close();
  }
}

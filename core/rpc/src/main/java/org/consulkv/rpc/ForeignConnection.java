package org.consulkv.rpc;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SslHandler;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcMethods.RpcStreamHandler;
import org.consulkv.ports.rpc.RpcPeer;

/// A connection of a [ForeignProtocol], with the TLS settings and the limits of the server port. It
/// counts as one of the port's connections. It has no read timeout: the protocol adds its own.
///
/// Threading: confined to the event loop of the connection.
public final class ForeignConnection {
  private final ChannelPipeline pipeline;
  private final Optional<RpcTls> tls;
  private final RpcLimits limits;
  private final FairQueue streams;
  private boolean anonymous;

  /// @param streams one permit per stream that may be open
  public ForeignConnection(
      ChannelPipeline pipeline, Optional<RpcTls> tls, RpcLimits limits, FairQueue streams) {
    this.pipeline = pipeline;
    this.tls = tls;
    this.limits = limits;
    this.streams = streams;
  }

  public ChannelPipeline pipeline() {
    return pipeline;
  }

  public RpcLimits limits() {
    return limits;
  }

  /// Adds TLS to the pipeline, with the settings of our own protocol.
  ///
  /// @return false if this server has no certificate, or TLS was started before
  public boolean startTls() {
    return tls.isPresent() && startTls(tls.get().incoming());
  }

  /// Adds TLS without asking for a certificate. The caller is anonymous, and has a short time.
  ///
  /// @return false also if this server admits no anonymous callers
  public boolean startAnonymousTls() {
    if (tls.isEmpty() || (tls.get().verifyIncoming() && !tls.get().callers().admitsAnonymous())) {
      return false;
    }
    SSLEngine engine = tls.get().incoming();
    engine.setWantClientAuth(false);
    anonymous = true;
    ConnectionProtocolDetector.limitLifetime(pipeline.channel());
    return startTls(engine);
  }

  private boolean startTls(SSLEngine engine) {
    if (pipeline.get(SslHandler.class) != null) {
      return false;
    }
    pipeline.addLast(
        new CloseNotifyFilter(),
        OptionalTlsHandler.encryption(pipeline.channel(), engine, limits.handshakeTimeout()),
        tls.orElseThrow().callerGuard());
    return true;
  }

  /// The role of the caller, after the TLS handshake if there is one. It is never that of a server,
  /// and it is anonymous if `verify_incoming` is not satisfied.
  public CallerRole caller() {
    return anonymous || ConnectionProtocolDetector.caller(pipeline, tls) == CallerRole.ANONYMOUS
        ? CallerRole.ANONYMOUS
        : CallerRole.AGENT;
  }

  public RpcPeer peer() {
    return ConnectionProtocolDetector.peer(pipeline, tls, caller());
  }

  /// The length of the longest request that may be read for a method.
  public long maxRequestBytes(RpcMethods methods, String method) {
    return anonymous
        ? Math.min(
            methods.maxRequestBytes(CallerRole.ANONYMOUS, method),
            ConnectionProtocolDetector.ANONYMOUS_REQUEST_BYTES)
        : Math.min(methods.maxRequestBytes(CallerRole.AGENT, method), limits.messageBytes());
  }

  /// Limits the time for which the handlers that are added next can occupy the event loop.
  public void takeTurns() {
    OutputPacer.addIfEncrypted(pipeline);
    pipeline.addLast(new InputPacer());
  }

  /// Executes calls within the same bounds as those of our own agents.
  ///
  /// @param codec converts between bytes and [CallMessage]s; it must not request input by itself
  public void serveCalls(RpcMethods methods, ChannelHandler codec) {
    takeTurns();
    pipeline.addLast(
        new FlushConsolidationHandler(ConnectionProtocolDetector.MAX_UNFLUSHED_WRITES, true),
        codec,
        new ServerCallHandler(methods, limits, caller(), peer(), CallMemory.PROCESS));
  }

  /// Passes the rest of the connection to a handler, on a virtual thread. The request ends when the
  /// caller closes its sending side, which needs `ALLOW_HALF_CLOSURE`. If the handler throws, the
  /// connection is reset, so that the response does not look complete.
  ///
  /// @param refusal runs in its place if too many streams are open
  public void serveStream(RpcStreamHandler handler, RpcStreamHandler refusal) {
    pipeline.addLast(new RawStreamHandler(handler, refusal, streams, peer()));
  }
}

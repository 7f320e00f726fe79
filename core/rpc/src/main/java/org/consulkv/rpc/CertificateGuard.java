package org.consulkv.rpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// Keeps a TLS connection from outliving the peer's certificate.
///
/// TLS verifies a certificate only in a full handshake. A resumed session skips that, and a
/// connection can last for months. So this handler, which follows the [SslHandler], verifies the
/// peer's chain after either kind of handshake, and closes the connection when a certificate of
/// that chain expires. A peer with a renewed one then opens another. A reload of the settings does
/// not affect an open connection.
///
/// It reads the clock before each read, so it passes on no request after the expiry. A timer covers
/// a peer that only receives. The handler removes itself if the peer has presented no certificate.
///
/// Threading: confined to the event loop of the connection.
public final class CertificateGuard extends ChannelInboundHandlerAdapter {
  /// Decides whether the peer is trusted now.
  public interface Verifier {
    /// @param chain as the peer presented it; not empty
    void verify(List<X509Certificate> chain) throws CertificateException;
  }

  private final Verifier verifier;
  private final HandshakeFailures log;
  private final Consumer<Channel> close;
  private boolean hasVerified;
  private boolean refused;
  private long expiryMillis = Long.MAX_VALUE;
  private @Nullable Future<?> timer;

  public CertificateGuard(Verifier verifier, HandshakeFailures log, Consumer<Channel> close) {
    this.verifier = verifier;
    this.log = log;
    this.close = close;
  }

  /// Returns when the next certificate of a chain expires, in milliseconds since 1970, or
  /// [Long#MAX_VALUE]. A chain may contain expired certificates that its path does not need.
  public static long nextExpiryMillis(List<X509Certificate> chain, long nowMillis) {
    return chain.stream()
        .mapToLong(certificate -> certificate.getNotAfter().toInstant().toEpochMilli() + 1)
        .filter(expiry -> expiry > nowMillis)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
      verifyOnce(context);
    }
    context.fireUserEventTriggered(event);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    verifyOnce(context);
    closeIfExpired(context);
    if (refused) {
      ReferenceCountUtil.release(message);
    } else {
      context.fireChannelRead(message);
    }
  }

  private void verifyOnce(ChannelHandlerContext context) {
    if (hasVerified) {
      return;
    }
    hasVerified = true;
    List<X509Certificate> chain = chainOf(context);
    if (chain.isEmpty()) {
      context.pipeline().remove(this);
      return;
    }
    // First, so that a certificate cannot expire unnoticed between the two steps.
    expiryMillis = nextExpiryMillis(chain, System.currentTimeMillis());
    try {
      verifier.verify(chain);
      startTimer(context);
    } catch (CertificateException e) {
      refuse(context, e);
    }
  }

  private static List<X509Certificate> chainOf(ChannelHandlerContext context) {
    SslHandler encryption = context.pipeline().get(SslHandler.class);
    try {
      return encryption == null ? List.of() : RpcTls.chainOf(encryption.engine().getSession());
    } catch (SSLPeerUnverifiedException _) {
      return List.of();
    }
  }

  private void closeIfExpired(ChannelHandlerContext context) {
    if (!refused && System.currentTimeMillis() >= expiryMillis) {
      Instant notAfter = Instant.ofEpochMilli(expiryMillis - 1);
      refuse(context, new CertificateExpiredException("it has expired at " + notAfter));
    }
  }

  private void refuse(ChannelHandlerContext context, CertificateException reason) {
    refused = true;
    log.logDistrust(context.channel().remoteAddress(), reason);
    close.accept(context.channel());
  }

  private void startTimer(ChannelHandlerContext context) {
    if (refused || expiryMillis == Long.MAX_VALUE) {
      return;
    }
    cancelTimer();
    Runnable expire =
        () -> {
          closeIfExpired(context);
          startTimer(context); // if the clock was set back
        };
    long delayMillis = expiryMillis - System.currentTimeMillis();
    timer = context.executor().schedule(expire, delayMillis, TimeUnit.MILLISECONDS);
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  /// The connection of a stream moves to another event loop, and its timer with it.
  @Override
  public void channelRegistered(ChannelHandlerContext context) {
    startTimer(context);
    context.fireChannelRegistered();
  }

  @Override
  public void channelUnregistered(ChannelHandlerContext context) {
    cancelTimer();
    context.fireChannelUnregistered();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    cancelTimer();
  }
}

package org.consulkv.rpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// Keeps a TLS connection open only while a new handshake would accept the peer's certificate.
///
/// TLS verifies a certificate once, in a full handshake. A resumed session skips that, and a
/// connection can last for months. Both would outlive the expiry of the certificate and the removal
/// of its authority. So this handler, which follows the [SslHandler], verifies the peer's chain:
///
/// - after each handshake, whether it was full or resumed;
/// - when a certificate of the chain expires;
/// - when the settings have changed, as by a reload;
/// - at a long interval, because a root is not part of the chain, and the clock may be set.
///
/// It tests before each read whether one of these is due, so it passes on no request after that. A
/// timer does the same for a peer that only receives. A refusal closes the connection, and a peer
/// with a renewed certificate opens another. The handler removes itself if the peer has presented
/// no certificate.
///
/// Threading: confined to the event loop of the connection.
///
/// @param <S> the TLS settings
public final class CertificateGuard<S> extends ChannelInboundHandlerAdapter {
  private static final Duration MAX_INTERVAL = Duration.ofMinutes(10);
  private static final long POLL_NANOS = Duration.ofSeconds(5).toNanos();

  /// Decides whether the peer is trusted now.
  public interface Verifier<S> {
    /// @param chain as the peer presented it; not empty
    void verify(S settings, List<X509Certificate> chain) throws CertificateException;
  }

  private final Supplier<S> settings;
  private final Verifier<S> verifier;
  private final HandshakeFailures log;
  private final Consumer<Channel> close;
  private @Nullable S verifiedWith; // null before the first verification
  private long dueNanos;
  private boolean refused;
  private @Nullable Future<?> timer;

  /// @param settings returns the current ones; called for each read
  public CertificateGuard(
      Supplier<S> settings, Verifier<S> verifier, HandshakeFailures log, Consumer<Channel> close) {
    this.settings = settings;
    this.verifier = verifier;
    this.log = log;
    this.close = close;
  }

  /// Returns when the next certificate of a chain expires, or `latest` if that is earlier. A chain
  /// may contain expired certificates that its path does not need.
  public static Instant nextExpiry(List<X509Certificate> chain, Instant now, Instant latest) {
    return chain.stream()
        .map(certificate -> certificate.getNotAfter().toInstant().plusMillis(1))
        .filter(now::isBefore)
        .reduce(latest, (one, other) -> one.isBefore(other) ? one : other);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
      verify(context);
    }
    context.fireUserEventTriggered(event);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (isDue()) {
      verify(context);
    }
    if (refused) {
      ReferenceCountUtil.release(message);
    } else {
      context.fireChannelRead(message);
    }
  }

  private boolean isDue() {
    return !settings.get().equals(verifiedWith) || System.nanoTime() - dueNanos >= 0;
  }

  private void verify(ChannelHandlerContext context) {
    if (refused) {
      return;
    }
    List<X509Certificate> chain = chainOf(context);
    if (chain.isEmpty()) {
      context.pipeline().remove(this);
      return;
    }
    S current = settings.get();
    long nowNanos = System.nanoTime();
    Instant now = Instant.now();
    try {
      verifier.verify(current, chain);
    } catch (CertificateException e) {
      refused = true;
      log.logDistrust(context.channel().remoteAddress(), e);
      close.accept(context.channel());
      return;
    }
    verifiedWith = current;
    Instant due = nextExpiry(chain, now, now.plus(MAX_INTERVAL));
    dueNanos = nowNanos + Duration.between(now, due).toNanos();
    startTimer(context);
  }

  private static List<X509Certificate> chainOf(ChannelHandlerContext context) {
    SslHandler encryption = context.pipeline().get(SslHandler.class);
    try {
      return encryption == null ? List.of() : RpcTls.chainOf(encryption.engine().getSession());
    } catch (SSLPeerUnverifiedException _) {
      return List.of();
    }
  }

  private void startTimer(ChannelHandlerContext context) {
    cancelTimer();
    Runnable poll =
        () -> {
          if (isDue()) {
            verify(context);
          } else {
            startTimer(context);
          }
        };
    long delayNanos = Math.min(POLL_NANOS, dueNanos - System.nanoTime());
    timer = context.executor().schedule(poll, delayNanos, TimeUnit.NANOSECONDS);
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  /// The connection of a stream moves to another event loop, and its timer with it.
  @Override
  public void channelRegistered(ChannelHandlerContext context) {
    if (verifiedWith != null) {
      startTimer(context);
    }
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

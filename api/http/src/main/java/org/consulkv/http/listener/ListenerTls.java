package org.consulkv.http.listener;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.X509TrustManager;
import org.consulkv.rpc.CertificateGuard;
import org.jspecify.annotations.Nullable;

/// The TLS settings of a listener, as one configuration names them.
///
/// The [CertificateGuard] refuses a resumed session whose client certificate has expired. But that
/// client may have a renewed one, which only a full handshake presents. The JDK cannot decline a
/// single ticket, so all are dropped, by a new context, when the first certificate in them expires.
///
/// Threading: guarded by its own lock.
public final class ListenerTls {
  private final Supplier<SslContext> contexts;
  private final @Nullable X509TrustManager clients;
  private SslContext context;
  private long resumableUntilMillis = Long.MAX_VALUE;

  /// @param contexts creates a context without sessions; called now, and later on event loops
  /// @param clients null if clients need no certificate
  public ListenerTls(Supplier<SslContext> contexts, @Nullable X509TrustManager clients) {
    this.contexts = contexts;
    this.clients = clients;
    context = contexts.get();
  }

  /// Creates the handler of a new connection.
  public SslHandler newHandler(ByteBufAllocator allocator) {
    return context().newHandler(allocator);
  }

  private synchronized SslContext context() {
    if (System.currentTimeMillis() >= resumableUntilMillis) {
      context = contexts.get();
      resumableUntilMillis = Long.MAX_VALUE;
    }
    return context;
  }

  boolean verifiesClients() {
    return clients != null;
  }

  /// Verifies the chain of a client that has completed a handshake, and so may have a ticket.
  void verify(List<X509Certificate> chain) throws CertificateException {
    if (clients == null) {
      return;
    }
    long nowMillis = System.currentTimeMillis();
    try {
      clients.checkClientTrusted(
          chain.toArray(X509Certificate[]::new), chain.getFirst().getPublicKey().getAlgorithm());
    } catch (CertificateException e) {
      stopResumingAt(nowMillis);
      throw e;
    }
    stopResumingAt(CertificateGuard.nextExpiryMillis(chain, nowMillis));
  }

  private synchronized void stopResumingAt(long timeMillis) {
    resumableUntilMillis = Math.min(resumableUntilMillis, timeMillis);
  }
}

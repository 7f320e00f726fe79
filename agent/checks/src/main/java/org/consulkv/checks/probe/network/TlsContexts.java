package org.consulkv.checks.probe.network;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.consulkv.base.pem.SystemAuthorities;
import org.consulkv.checks.definition.Probe;
import org.consulkv.net.HostNames;
import org.consulkv.net.HostPort;

/// TLS settings of probes, created when they are first used. A probe must see what a new caller
/// would, so none resumes a session: that would skip the certificates of both sides.
///
/// Threading: thread-safe.
public final class TlsContexts {
  /// The JDK resumes only sessions whose port it knows.
  private static final int UNKNOWN_PORT = -1;

  private record Kind(boolean skipVerify, boolean http2, CheckTls shared) {}

  @SuppressWarnings("CollidingKeys") // has at most four entries
  private final Map<Kind, SslContext> contexts = new ConcurrentHashMap<>();

  private final Supplier<CheckTls> shared;
  private final Map<String, String> environment;

  /// @param shared read again for every connection
  TlsContexts(Supplier<CheckTls> shared, Map<String, String> environment) {
    this.environment = environment;
    this.shared = shared;
  }

  /// Creates the handler of a new connection.
  ///
  /// @param target the server, whose name the certificate must have unless the probe names another
  /// @param http2 whether to offer HTTP/2
  public SslHandler handler(
      ByteBufAllocator allocator, Probe.Tls tls, HostPort target, boolean http2) {
    Kind kind = new Kind(tls.skipVerify(), http2, shared.get());
    contexts.keySet().removeIf(cached -> !cached.shared().equals(kind.shared()));
    SslContext context = contexts.computeIfAbsent(kind, this::create);
    String name = tls.serverName().isEmpty() ? target.host() : tls.serverName();
    SslHandler handler = context.newHandler(allocator, name, UNKNOWN_PORT);
    SSLParameters parameters = handler.engine().getSSLParameters();
    parameters.setServerNames(HostNames.indication(name));
    handler.engine().setSSLParameters(parameters);
    handler.setHandshakeTimeoutMillis(0); // the check's own timeout ends it
    return handler;
  }

  private SslContext create(Kind kind) {
    try {
      SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
      builder.sessionCacheSize(1); // the JDK stores them nevertheless; 0 means no limit
      CheckTls shared = kind.shared();
      if (shared.keys() != null) {
        builder.keyManager(shared.keys());
      }
      if (!shared.protocols().isEmpty()) {
        builder.protocols(shared.protocols());
      }
      if (!shared.cipherSuites().isEmpty()) {
        builder.ciphers(shared.cipherSuites());
      }
      if (kind.skipVerify()) {
        builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        builder.endpointIdentificationAlgorithm("");
      } else {
        builder.trustManager(
            shared.trust() == null ? SystemAuthorities.verifier(environment) : shared.trust());
        builder.endpointIdentificationAlgorithm("HTTPS");
      }
      if (kind.http2()) {
        builder.applicationProtocolConfig(
            new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                ApplicationProtocolNames.HTTP_2));
      }
      return builder.build();
    } catch (SSLException e) {
      throw new IllegalStateException(
          "cannot create the TLS settings of checks: " + e.getMessage(), e);
    }
  }
}

package org.consulkv.http;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedTrustManager;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.security.TlsConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.http.listener.ListenerTls;
import org.consulkv.routing.tls.AgentTrustManager;
import org.consulkv.routing.tls.TlsFiles;

/// The TLS configuration of the HTTPS listener.
final class Certificates {
  private Certificates() {}

  /// @param automatic presents the certificate of `auto_encrypt`
  /// @throws AgentException if a certificate or key cannot be read or used
  static ListenerTls of(AgentConfig config, Optional<KeyManager> automatic) {
    return automatic.isPresent() && config.rpcTls().autoEncrypt().forHttps()
        ? build(
            SslContextBuilder.forServer(automatic.get())
                .sslProvider(provider("EC", config.https())),
            config.https())
        : of(config.https());
  }

  /// Without a certificate, every handshake fails; the listener never falls back to plain HTTP.
  ///
  /// @throws AgentException if a certificate or key cannot be read or used
  static ListenerTls of(TlsConfig config) {
    KeyManagerFactory keys =
        config.hasCertificate()
            ? TlsFiles.keys(config.certFile(), config.keyFile())
            : TlsFiles.noKeys();
    SslProvider provider =
        config.hasCertificate()
            ? provider(TlsFiles.keyAlgorithm(config.certFile()), config)
            : SslProvider.JDK;
    return build(SslContextBuilder.forServer(keys).sslProvider(provider), config);
  }

  /// BoringSSL is faster. The JDK supports more kinds of keys and more cipher suites. BoringSSL
  /// refuses client certificates with keys of the types P-521 and Ed25519.
  private static SslProvider provider(String keyAlgorithm, TlsConfig config) {
    boolean usual =
        List.of("EC", "RSA").contains(keyAlgorithm)
            && config.cipherSuites().isEmpty()
            && config.namedGroups().isEmpty()
            && !config.verifyIncoming();
    return usual && OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
  }

  private static ListenerTls build(SslContextBuilder builder, TlsConfig config) {
    builder.protocols(config.protocols());
    builder.applicationProtocolConfig(
        new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            ApplicationProtocolNames.HTTP_2,
            ApplicationProtocolNames.HTTP_1_1));
    if (!config.enabledSuites().isEmpty()) {
      builder.ciphers(config.enabledSuites());
    }
    if (!config.verifyIncoming()) {
      return new ListenerTls(() -> context(builder, config), null);
    }
    var configured =
        (X509ExtendedTrustManager)
            TlsFiles.trust(config.caFile(), config.caPath()).getTrustManagers()[0];
    var clients = new AgentTrustManager(configured);
    builder.trustManager(clients).clientAuth(ClientAuth.REQUIRE);
    return new ListenerTls(() -> context(builder, config), clients);
  }

  private static SslContext context(SslContextBuilder builder, TlsConfig config) {
    try {
      SslContext context = builder.build();
      if (context instanceof JdkSslContext jdk) {
        TlsFiles.requireSupported(config.enabledSuites(), jdk.context().createSSLEngine());
      }
      return config.namedGroups().isEmpty() ? context : withGroups(context, config.namedGroups());
    } catch (SSLException | IllegalArgumentException e) {
      throw new AgentException("Failed to start the HTTPS API: " + e.getMessage(), e);
    }
  }

  private static SslContext withGroups(SslContext context, List<String> groups) {
    return new DelegatingSslContext(context) {
      @Override
      protected void initEngine(SSLEngine engine) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setNamedGroups(groups.toArray(String[]::new));
        engine.setSSLParameters(parameters);
      }
    };
  }
}

package org.consulkv.cli.client;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.consulkv.base.pem.PemStores;
import org.consulkv.base.pem.SystemAuthorities;
import org.jspecify.annotations.Nullable;

/// Creates the TLS context from PEM files.
final class TlsContext {
  private TlsContext() {}

  static SSLContext of(ClientConfig config) throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys(config), trust(config), null);
    return context;
  }

  private static TrustManager[] trust(ClientConfig config)
      throws IOException, GeneralSecurityException {
    if (!config.tlsVerify()) {
      return new TrustManager[] {new TrustAllCertificates()};
    }
    if (config.caFile().isEmpty() && config.caPath().isEmpty()) {
      return new TrustManager[] {SystemAuthorities.verifier(config.environment())};
    }
    return PemStores.trust(config.caFile(), config.caPath()).getTrustManagers();
  }

  private static KeyManager @Nullable [] keys(ClientConfig config)
      throws IOException, GeneralSecurityException {
    if (config.clientCert().isEmpty() || config.clientKey().isEmpty()) {
      return null;
    }
    return PemStores.keys(Path.of(config.clientCert()), Path.of(config.clientKey()))
        .getKeyManagers();
  }

  /// Accepts any certificate: for CONSUL_HTTP_SSL_VERIFY=false.
  static final class TrustAllCertificates extends X509ExtendedTrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}

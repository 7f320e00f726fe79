package org.consulkv.cli.client;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.consulkv.base.pem.PemStores;
import org.consulkv.base.pem.SystemAuthorities;
import org.consulkv.net.ChainVerifier;
import org.consulkv.pki.P256Provider;
import org.consulkv.protocol.socket.NetError;
import org.consulkv.protocol.socket.TlsLayer;
import org.jspecify.annotations.Nullable;

/// Creates the TLS context from PEM files.
final class TlsContext {
  /// Set by the launcher for commands, whose code is never optimized (ADR 0960).
  private static final boolean IS_COLD = Boolean.getBoolean("consul.tls.cold");

  private static final String PROVIDER = "security.provider.";

  /// Providers of the JDK for Kerberos, SASL, XML signatures, smart cards and LDAP, and the one for
  /// PKCS #11, which has no algorithms unless its entry names a configuration.
  private static final Set<String> UNUSED_PROVIDERS =
      Set.of("SunJGSS", "SunSASL", "XMLDSig", "SunPCSC", "JdkLDAP", "JdkSASL", "SunPKCS11");

  static {
    if (IS_COLD) {
      dropUnusedProviders();
      P256Provider.install();
    }
  }

  private TlsContext() {}

  /// Ends the list of providers after the last one that TLS may use, because installing a provider
  /// loads all others. The JDK reads the list up to its first empty entry.
  private static void dropUnusedProviders() {
    int end = 1;
    for (int position = 1; Security.getProperty(PROVIDER + position) != null; position++) {
      if (!UNUSED_PROVIDERS.contains(Security.getProperty(PROVIDER + position))) {
        end = position + 1;
      }
    }
    Security.setProperty(PROVIDER + end, "");
  }

  static TlsLayer of(ClientConfig config) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys(config), trust(config), null);
      // Without the optimizing compiler, ChaCha20 is three times as fast as AES.
      return new TlsLayer(context, IS_COLD ? "TLS_CHACHA20_POLY1305_SHA256" : "", true);
    } catch (GeneralSecurityException | IOException e) {
      throw NetError.ofTls(e.getMessage(), e);
    }
  }

  private static TrustManager[] trust(ClientConfig config)
      throws IOException, GeneralSecurityException {
    if (!config.tlsVerify()) {
      return new TrustManager[] {new TrustAllCertificates()};
    }
    if (config.caFile().isEmpty() && config.caPath().isEmpty()) {
      return new TrustManager[] {SystemAuthorities.lazyVerifier(config.environment())};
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
  static final class TrustAllCertificates extends ChainVerifier {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}
  }
}

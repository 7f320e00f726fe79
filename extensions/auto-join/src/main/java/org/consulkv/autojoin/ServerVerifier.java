package org.consulkv.autojoin;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.consulkv.base.tls.CertificateVerifier;
import org.consulkv.net.HostNames;
import org.jspecify.annotations.Nullable;

/// Verifies a server for another name than the host of its URL (`tls-server-name` in a kubeconfig
/// file), or not at all (`insecure-skip-tls-verify`).
final class ServerVerifier extends X509ExtendedTrustManager {
  private final @Nullable CertificateVerifier authorities;
  private final String name;

  /// @param authorities null to accept every server
  ServerVerifier(@Nullable CertificateVerifier authorities, String name) {
    this.authorities = authorities;
    this.name = name;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (authorities != null) {
      authorities.checkServerTrusted(chain, type);
      if (!HostNames.matches(chain[0], name)) {
        throw new CertificateException("the certificate is not valid for " + name);
      }
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("only servers are verified");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}

package org.consulkv.autojoin;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import org.consulkv.base.tls.CertificateVerifier;
import org.consulkv.net.ChainVerifier;
import org.consulkv.net.HostNames;
import org.jspecify.annotations.Nullable;

/// Verifies a server for another name than the host of its URL (`tls-server-name` in a kubeconfig
/// file), or not at all (`insecure-skip-tls-verify`).
final class ServerVerifier extends ChainVerifier {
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
}

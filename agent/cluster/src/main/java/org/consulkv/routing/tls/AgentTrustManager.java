package org.consulkv.routing.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.consulkv.server.security.spiffe.SpiffeIds;

/// Trusts the configured authorities, but never a certificate that the authority for services has
/// issued. That matters if an operator uses one root for both agents and services.
///
/// Threading: immutable.
public final class AgentTrustManager extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager configured;

  public AgentTrustManager(X509ExtendedTrustManager configured) {
    this.configured = configured;
  }

  private static X509Certificate[] requireNoService(X509Certificate[] chain)
      throws CertificateException {
    for (X509Certificate certificate : chain) {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      for (List<?> name : names == null ? List.<List<?>>of() : names) {
        if (name.get(1) instanceof String uri && SpiffeIds.isOfServiceAuthority(uri)) {
          throw new CertificateException("agents do not accept certificates for services: " + uri);
        }
      }
    }
    return chain;
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return configured.getAcceptedIssuers();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    configured.checkClientTrusted(requireNoService(chain), type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    configured.checkClientTrusted(requireNoService(chain), type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    configured.checkClientTrusted(requireNoService(chain), type, engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    configured.checkServerTrusted(requireNoService(chain), type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    configured.checkServerTrusted(requireNoService(chain), type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    configured.checkServerTrusted(requireNoService(chain), type, engine);
  }
}

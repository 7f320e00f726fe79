package org.consulkv.client;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;
import org.consulkv.net.ChainVerifier;
import org.consulkv.protocol.json.JsonObject;

/// Verifies that the other side of a connection is a service of this cluster, and then whether it
/// is an acceptable one.
///
/// Threading: thread-safe; it has no mutable state.
final class PeerTrustManager extends ChainVerifier {
  private final Supplier<Roots> roots;
  private final boolean server;
  private final PeerCheck check;

  interface PeerCheck {
    void verify(SpiffeId peer, X509Certificate certificate) throws CertificateException;
  }

  /// @param validator the JDK's validation of certificate paths
  record Roots(String trustDomain, X509TrustManager validator) {
    static Roots of(JsonObject json) {
      try {
        List<X509Certificate> roots = new ArrayList<>();
        for (String pem : Answer.each(json.get("Roots"), root -> root.text("RootCert"))) {
          roots.add(Pem.certificates(pem).get(0));
        }
        return new Roots(json.text("TrustDomain"), AgentTls.trustManager("PKIX", roots));
      } catch (GeneralSecurityException | IOException e) {
        throw ConsulException.malformed("invalid root certificate", e);
      }
    }
  }

  record SpiffeId(String uri, String service) {
    private static final Integer URI_NAME = 6;
    private static final Pattern FORMAT =
        Pattern.compile("spiffe://([^/]+)/ns/default/dc/[^/]+/svc/([^/?#]+)");

    static SpiffeId of(X509Certificate certificate, String trustDomain)
        throws CertificateException {
      List<String> uris =
          Stream.ofNullable(certificate.getSubjectAlternativeNames())
              .flatMap(Collection::stream)
              .filter(name -> URI_NAME.equals(name.get(0)))
              .map(name -> String.valueOf(name.get(1)))
              .toList();
      Matcher id = FORMAT.matcher(uris.size() == 1 ? uris.get(0) : "");
      if (!id.matches() || !id.group(1).equalsIgnoreCase(trustDomain)) {
        throw new CertificateException("not a service of " + trustDomain + ": " + uris);
      }
      return new SpiffeId(id.group(), URI.create("/" + id.group(2)).getPath().substring(1));
    }
  }

  /// @param server whether this side accepts connections
  PeerTrustManager(Supplier<Roots> roots, boolean server, PeerCheck check) {
    this.roots = roots;
    this.server = server;
    this.check = check;
  }

  /// A resumed session skips the trust manager, and so would outlive the intention that allowed it.
  /// The JDK issues no TLS 1.3 ticket for an invalidated session.
  private static void preventResumption(SSLSession session) throws CertificateException {
    if (!session.getProtocol().equals("TLSv1.3")) {
      throw new CertificateException("callers must use TLS 1.3, not " + session.getProtocol());
    }
    session.invalidate();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    if (!server) {
      throw new CertificateException("a client context cannot accept connections");
    }
    Roots current = roots.get();
    current.validator().checkClientTrusted(chain, authType);
    check.verify(SpiffeId.of(chain[0], current.trustDomain()), chain[0]);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    preventResumption(((SSLSocket) socket).getHandshakeSession());
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    preventResumption(engine.getHandshakeSession());
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    if (server) {
      throw new CertificateException("a server context cannot open connections");
    }
    Roots current = roots.get();
    current.validator().checkServerTrusted(chain, authType);
    check.verify(SpiffeId.of(chain[0], current.trustDomain()), chain[0]);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return roots.get().validator().getAcceptedIssuers();
  }
}

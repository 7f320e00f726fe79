package org.consulkv.base.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.security.spec.PSSParameterSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.consulkv.net.CertificateRefusal;
import org.consulkv.net.CertificateRefusal.Reason;
import org.consulkv.net.ChainVerifier;
import org.consulkv.net.HostNames;

/// Verifies the certificates of peers as Go does, with Go's phrases in errors. The JDK builds and
/// validates the path (RFC 5280), from intermediates in any order.
///
/// Unlike the JDK's trust manager, it ignores `nsCertType` and the key usage of the peer's own
/// certificate, and matches names by [HostNames]. It also applies the validity, the extended key
/// usage and the constraints of every authority in the path, including the root, and refuses
/// signatures with SHA-1.
///
/// Threading: immutable.
public final class CertificateVerifier extends ChainVerifier {
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
  private static final String ANY_USAGE = "2.5.29.37.0";
  private static final int KEY_CERT_SIGN = 5;
  private static final String UNKNOWN_AUTHORITY = "certificate signed by unknown authority";

  /// Bounds the search for a path; later certificates of a chain are ignored.
  private static final int MAX_CERTIFICATES = 10;

  /// The trusted certificates.
  public interface Authorities {
    List<X509Certificate> all();

    /// Returns those of [#all] that are quick to find and may have issued a chain. The chain is
    /// refused only after it has been verified against all.
    default List<X509Certificate> likelyFor(List<X509Certificate> chain) {
      return List.of();
    }
  }

  private final Authorities authorities;

  public CertificateVerifier(Collection<? extends Certificate> authorities) {
    List<X509Certificate> all =
        authorities.stream().distinct().map(X509Certificate.class::cast).toList();
    this.authorities = () -> all;
  }

  public CertificateVerifier(Authorities authorities) {
    this.authorities = authorities;
  }

  private void verify(X509Certificate[] presented, String usage) throws CertificateException {
    if (presented.length == 0) {
      throw new CertificateRefusal(Reason.UNTRUSTED, "no certificate");
    }
    List<X509Certificate> chain =
        List.of(presented).subList(0, Math.min(presented.length, MAX_CERTIFICATES));
    requireUsable(chain.getFirst(), usage);
    List<X509Certificate> likely = authorities.likelyFor(chain);
    if (!likely.isEmpty() && problemsOf(chain, usage, likely).isEmpty()) {
      return;
    }
    List<CertificateException> problems = problemsOf(chain, usage, authorities.all());
    if (!problems.isEmpty()) {
      throw problems.getFirst();
    }
  }

  /// Returns nothing if the chain leads to one of the authorities.
  private static List<CertificateException> problemsOf(
      List<X509Certificate> chain, String usage, List<X509Certificate> authorities) {
    X509Certificate leaf = chain.getFirst();
    if (authorities.contains(leaf)) {
      return List.of();
    }
    List<CertificateException> problems = new ArrayList<>();
    List<X509Certificate> intermediates = usable(chain.subList(1, chain.size()), usage, problems);
    intermediates.add(leaf);
    for (X509Certificate root : usable(issuersOf(chain, authorities), usage, problems)) {
      try {
        requirePath(leaf, intermediates, root);
        return List.of();
      } catch (GeneralSecurityException e) {
        String detail = " (" + subject(root) + ": " + e.getMessage() + ")";
        problems.add(new CertificateRefusal(Reason.UNTRUSTED, UNKNOWN_AUTHORITY + detail));
      }
    }
    return problems.isEmpty()
        ? List.of(new CertificateRefusal(Reason.UNTRUSTED, UNKNOWN_AUTHORITY))
        : problems;
  }

  /// The authorities that a chain names as issuers.
  private static List<X509Certificate> issuersOf(
      List<X509Certificate> chain, List<X509Certificate> authorities) {
    var names = new HashSet<>(chain.stream().map(X509Certificate::getIssuerX500Principal).toList());
    return authorities.stream().filter(it -> names.contains(it.getSubjectX500Principal())).toList();
  }

  /// Leaves out unusable certificates, such as an expired one beside its successor.
  private static List<X509Certificate> usable(
      List<X509Certificate> candidates, String usage, List<CertificateException> problems) {
    List<X509Certificate> usable = new ArrayList<>();
    for (X509Certificate candidate : candidates) {
      try {
        requireUsable(candidate, usage);
        usable.add(candidate);
      } catch (CertificateException e) {
        problems.add(e);
      }
    }
    return usable;
  }

  private static void requireUsable(X509Certificate certificate, String usage)
      throws CertificateException {
    try {
      certificate.checkValidity();
    } catch (CertificateExpiredException | CertificateNotYetValidException _) {
      throw new CertificateRefusal(
          Reason.EXPIRED,
          "certificate has expired or is not yet valid: "
              + subject(certificate)
              + " is valid from "
              + certificate.getNotBefore().toInstant()
              + " to "
              + certificate.getNotAfter().toInstant());
    }
    if (certificate.hasUnsupportedCriticalExtension()) {
      throw new CertificateRefusal(
          Reason.UNTRUSTED, "unhandled critical extension in " + subject(certificate));
    }
    List<String> usages = certificate.getExtendedKeyUsage();
    if (usages != null && !usages.contains(usage) && !usages.contains(ANY_USAGE)) {
      throw new CertificateRefusal(
          Reason.UNTRUSTED,
          "certificate specifies an incompatible key usage: "
              + subject(certificate)
              + (usage.equals(SERVER_AUTH) ? " lacks serverAuth" : " lacks clientAuth"));
    }
  }

  private static void requirePath(
      X509Certificate leaf, List<X509Certificate> certificates, X509Certificate root)
      throws GeneralSecurityException {
    Set<TrustAnchor> anchor = Set.of(new TrustAnchor(root, null));
    X509CertSelector target = new X509CertSelector();
    target.setCertificate(leaf);
    PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchor, target);
    parameters.setRevocationEnabled(false);
    parameters.setPolicyQualifiersRejected(false);
    parameters.addCertStore(
        CertStore.getInstance("Collection", new CollectionCertStoreParameters(certificates)));
    var built = (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX").build(parameters);
    List<? extends Certificate> path = built.getCertPath().getCertificates();
    if (path.isEmpty()) { // the JDK compares only subject and key, and has verified no signature
      throw new CertificateException("the certificate is a changed copy of the authority's");
    }
    requireMaySign(root, path.size() - 1);
    for (Certificate each : path) {
      requireStrongSignature((X509Certificate) each);
    }
    for (Certificate intermediate : path.subList(1, path.size())) {
      NameConstraints.verify((X509Certificate) intermediate, leaf);
    }
    NameConstraints.verify(root, leaf);
  }

  /// The JDK refuses MD2 and MD5, but SHA-1 only below the authorities of its own store.
  private static void requireStrongSignature(X509Certificate certificate)
      throws GeneralSecurityException {
    String algorithm = certificate.getSigAlgName();
    if (algorithm.equals("RSASSA-PSS")) {
      var parameters = AlgorithmParameters.getInstance(algorithm);
      try {
        parameters.init(certificate.getSigAlgParams());
      } catch (IOException e) {
        throw new CertificateException("malformed parameters of " + algorithm, e);
      }
      algorithm = parameters.getParameterSpec(PSSParameterSpec.class).getDigestAlgorithm();
    }
    if (algorithm.matches("SHA-?1(with.*)?")) {
      throw new CertificateException(
          subject(certificate) + " is signed with the insecure algorithm SHA-1");
    }
  }

  /// Certificates of version 1 have no extensions; only a self-issued one is an authority.
  private static void requireMaySign(X509Certificate root, int intermediates)
      throws CertificateException {
    boolean[] keyUsage = root.getKeyUsage();
    boolean allowed =
        root.getVersion() < 3 ? isSelfIssued(root) : root.getBasicConstraints() >= intermediates;
    if (!allowed || (keyUsage != null && !keyUsage[KEY_CERT_SIGN])) {
      throw new CertificateException("its basic constraints or key usage do not allow this chain");
    }
  }

  private static boolean isSelfIssued(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
  }

  private static String subject(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().getName();
  }

  /// As in the JDK, a connection asks for this with an endpoint identification algorithm.
  private static void verifyName(X509Certificate leaf, SSLParameters parameters, SSLSession session)
      throws CertificateException {
    String algorithm = parameters.getEndpointIdentificationAlgorithm();
    if (algorithm != null && !algorithm.isEmpty()) {
      String host = session.getPeerHost();
      HostNames.verify(leaf, host == null ? "" : host);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    verify(chain, SERVER_AUTH);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    verify(chain, SERVER_AUTH);
    SSLSocket tls = (SSLSocket) socket;
    verifyName(chain[0], tls.getSSLParameters(), tls.getHandshakeSession());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    verify(chain, SERVER_AUTH);
    verifyName(chain[0], engine.getSSLParameters(), engine.getHandshakeSession());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    verify(chain, CLIENT_AUTH);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.all().toArray(X509Certificate[]::new);
  }
}

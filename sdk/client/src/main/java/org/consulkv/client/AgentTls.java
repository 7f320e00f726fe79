package org.consulkv.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.consulkv.net.ChainVerifier;
import org.consulkv.net.HostNames;
import org.consulkv.net.PrivateKeys;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.socket.Route;
import org.jspecify.annotations.Nullable;

/// The settings for HTTPS connections to agents.
///
/// Threading: confined to the thread of the builder; an unmodified [copy][#copyFor] is thread-safe.
final class AgentTls {
  /// For other algorithms, the handshake decides whether a key belongs to its certificate.
  private static final Set<String> CHECKED_KEYS = Set.of("RSA", "EC", "EdDSA");

  @Nullable Path authorities;
  @Nullable Path certificate;
  @Nullable Path key;
  String serverName = "";
  boolean verifies = true;

  /// Whether a host has a name that the JDK does not verify, such as one with an underscore.
  private boolean hasUnusualHost;

  boolean isDefault() {
    return authorities == null && certificate == null && serverName.isEmpty() && verifies;
  }

  AgentTls copyFor(List<Route> routes) {
    AgentTls copy = new AgentTls();
    copy.hasUnusualHost = routes.stream().anyMatch(route -> isUnusual(route.serverName()));
    copy.authorities = authorities;
    copy.certificate = certificate;
    copy.key = key;
    copy.serverName = serverName;
    copy.verifies = verifies;
    return copy;
  }

  private static boolean isUnusual(String host) {
    return !host.contains(":") && URI.create("//" + PercentEncoding.path(host)).getHost() == null;
  }

  /// The files and directories that [#context] may read.
  List<Path> places(Environment environment) {
    List<Path> places =
        new ArrayList<>(
            authorities == null ? environment.systemAuthorities() : List.of(authorities));
    if (certificate != null && key != null) {
      places.addAll(List.of(certificate, key));
    }
    return places;
  }

  /// @throws IllegalArgumentException if a file cannot be used
  SSLContext context(Environment environment) {
    try {
      if (isDefault() && environment.systemAuthorities().isEmpty() && !hasUnusualHost) {
        return SSLContext.getDefault();
      }
      SSLContext context = SSLContext.getInstance("TLS");
      var verifier = new Verifier(verifies ? trust(environment) : null, !serverName.isEmpty());
      context.init(keys(), new TrustManager[] {verifier}, null);
      // A resumed session skips the certificate, which may have expired. 0 would mean no limit.
      context.getClientSessionContext().setSessionTimeout(1);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException("cannot use the files for TLS: " + e, e);
    }
  }

  private KeyManager @Nullable [] keys() throws IOException {
    if (certificate == null || key == null) {
      return null;
    }
    try {
      List<X509Certificate> chain = Pem.certificates(Files.readString(certificate, ISO_8859_1));
      LeafKeyManager keys = new LeafKeyManager();
      PrivateKey secret = Pem.key(Files.readString(key, ISO_8859_1), chain.get(0));
      if (CHECKED_KEYS.contains(secret.getAlgorithm())
          && !PrivateKeys.matches(secret, chain.get(0).getPublicKey())) {
        throw new IOException("the key in " + key + " does not belong to " + certificate);
      }
      keys.update(new LeafKeyManager.Leaf(chain, secret));
      return new KeyManager[] {keys};
    } catch (GeneralSecurityException e) {
      throw new IOException(e.getMessage() + " in " + certificate + " or " + key, e);
    }
  }

  private X509ExtendedTrustManager trust(Environment environment)
      throws IOException, GeneralSecurityException {
    String algorithm = TrustManagerFactory.getDefaultAlgorithm();
    List<X509Certificate> trusted = new ArrayList<>();
    if (authorities == null && !environment.replacesSystemAuthorities()) {
      trusted.addAll(List.of(trustManager(algorithm, null).getAcceptedIssuers()));
    }
    List<Path> places =
        authorities == null
            ? environment.systemAuthorities().stream().filter(Files::exists).toList()
            : List.of(authorities);
    for (Path place : places) {
      try (Stream<Path> files =
          Files.isDirectory(place)
              ? Files.list(place)
                  .filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
              : Stream.of(place)) {
        for (Path file : files.toList()) {
          trusted.addAll(Pem.anyCertificates(Files.readString(file, ISO_8859_1)));
        }
      }
    }
    if (trusted.isEmpty()) {
      throw new IOException("no certificates in PEM format in " + places);
    }
    return trustManager(algorithm, trusted);
  }

  /// @param trusted null for the authorities of the JVM
  static X509ExtendedTrustManager trustManager(
      String algorithm, @Nullable List<X509Certificate> trusted)
      throws IOException, GeneralSecurityException {
    KeyStore store = null;
    if (trusted != null) {
      store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate authority : trusted) {
        store.setCertificateEntry(Integer.toString(store.size()), authority);
      }
    }
    var factory = TrustManagerFactory.getInstance(algorithm);
    factory.init(store);
    return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
  }

  /// Verifies the name itself where the JDK would not: one that differs from the host of a request,
  /// or is unusual. The transport passes it as the peer's host.
  private static final class Verifier extends ChainVerifier {
    private final @Nullable X509ExtendedTrustManager standard;
    private final boolean hasServerName;

    /// @param standard null to accept any certificate
    Verifier(@Nullable X509ExtendedTrustManager standard, boolean hasServerName) {
      this.standard = standard;
      this.hasServerName = hasServerName;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      if (standard != null && !verifiedHere(standard, chain, type, engine.getPeerHost())) {
        standard.checkServerTrusted(chain, type, engine);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      String name = ((SSLSocket) socket).getHandshakeSession().getPeerHost();
      if (standard != null && !verifiedHere(standard, chain, type, name)) {
        standard.checkServerTrusted(chain, type, socket);
      }
    }

    /// Returns false if the name is one for the JDK.
    private boolean verifiedHere(
        X509ExtendedTrustManager authorities, X509Certificate[] chain, String type, String name)
        throws CertificateException {
      if (!hasServerName && !isUnusual(name)) {
        return false;
      }
      authorities.checkServerTrusted(chain, type);
      if (!HostNames.matches(chain[0], name)) {
        throw new CertificateException("the agent's certificate is not valid for " + name);
      }
      return true;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("this trust manager is only for connections to agents");
    }
  }
}

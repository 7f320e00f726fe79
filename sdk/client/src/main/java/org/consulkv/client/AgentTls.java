package org.consulkv.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// The settings for HTTPS connections to agents.
///
/// Threading: confined to the thread of the builder; an unmodified [#copy] is thread-safe.
final class AgentTls {
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  @Nullable Path authorities;
  @Nullable Path certificate;
  @Nullable Path key;
  String serverName = "";
  boolean verifies = true;

  boolean isDefault() {
    return authorities == null && certificate == null && serverName.isEmpty() && verifies;
  }

  AgentTls copy() {
    AgentTls copy = new AgentTls();
    copy.authorities = authorities;
    copy.certificate = certificate;
    copy.key = key;
    copy.serverName = serverName;
    copy.verifies = verifies;
    return copy;
  }

  /// The files and directories that [#applyTo] may read.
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
  void applyTo(
      HttpClient.Builder http, Environment environment, List<URI> agents, HostNames hosts) {
    if (isDefault()
        && environment.systemAuthorities().isEmpty()
        && agents.stream().allMatch(agent -> agent.getHost() != null)) {
      return;
    }
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      var verifier = new Verifier(verifies ? trust(environment) : null, serverName, hosts);
      context.init(keys(), new TrustManager[] {verifier}, null);
      // A resumed session skips the certificate, which may have expired. 0 would mean no limit.
      context.getClientSessionContext().setSessionTimeout(1);
      http.sslContext(context);
      if (serverName.matches("[A-Za-z0-9.-]*[A-Za-z]")) {
        SSLParameters parameters = context.getDefaultSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(serverName)));
        http.sslParameters(parameters);
      }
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
      if (!belongTogether(secret, chain.get(0))) {
        throw new IOException("the key in " + key + " does not belong to " + certificate);
      }
      keys.update(new LeafKeyManager.Leaf(chain, secret));
      return new KeyManager[] {keys};
    } catch (GeneralSecurityException e) {
      throw new IOException(e.getMessage() + " in " + certificate + " or " + key, e);
    }
  }

  private static boolean belongTogether(PrivateKey key, X509Certificate certificate)
      throws GeneralSecurityException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          case "EdDSA" -> "EdDSA";
          default -> "";
        };
    if (algorithm.isEmpty()) {
      return true; // the handshake decides
    }
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(certificate.getSignature());
    byte[] proof = signature.sign();
    signature.initVerify(certificate.getPublicKey());
    signature.update(certificate.getSignature());
    return signature.verify(proof);
  }

  private X509ExtendedTrustManager trust(Environment environment)
      throws IOException, GeneralSecurityException {
    List<X509Certificate> trusted = new ArrayList<>();
    if (authorities == null && !environment.replacesSystemAuthorities()) {
      trusted.addAll(List.of(trustManager(null).getAcceptedIssuers()));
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
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (X509Certificate authority : trusted) {
      store.setCertificateEntry(Integer.toString(store.size()), authority);
    }
    return trustManager(store);
  }

  private static X509ExtendedTrustManager trustManager(@Nullable KeyStore store)
      throws GeneralSecurityException {
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
  }

  /// Java's HTTP client has no option for the expected name, but leaves that check to the trust
  /// manager.
  private static final class Verifier extends X509ExtendedTrustManager {
    private final @Nullable X509ExtendedTrustManager standard;
    private final String serverName;
    private final HostNames hosts;

    /// @param standard null to accept any certificate
    /// @param serverName empty to expect the host of the address
    Verifier(@Nullable X509ExtendedTrustManager standard, String serverName, HostNames hosts) {
      this.standard = standard;
      this.serverName = serverName;
      this.hosts = hosts;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      String name =
          serverName.isEmpty()
              ? hosts.nameOf(engine.getPeerHost(), engine.getPeerPort()).orElse("")
              : serverName;
      if (standard != null && name.isEmpty()) {
        standard.checkServerTrusted(chain, type, engine);
      } else if (standard != null) {
        standard.checkServerTrusted(chain, type);
        if (Objects.requireNonNullElse(chain[0].getSubjectAlternativeNames(), List.<List<?>>of())
            .stream()
            .noneMatch(entry -> matches(name.toLowerCase(Locale.ROOT), entry))) {
          throw new CertificateException("the agent's certificate is not valid for " + name);
        }
      }
    }

    private static boolean matches(String name, List<?> alternativeName) {
      String value = String.valueOf(alternativeName.get(1)).toLowerCase(Locale.ROOT);
      return alternativeName.get(0).equals(DNS_NAME)
          ? value.equals(name) || value.equals(name.replaceFirst("^[^.]+\\.", "*."))
          : alternativeName.get(0).equals(IP_ADDRESS) && Environment.isInNetwork(name, value);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("this trust manager is only for the HTTP client");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      checkServerTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}

package org.consulkv.base.pem;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.consulkv.base.file.Pipes;
import org.consulkv.base.tls.CertificateVerifier;

/// The certificate authorities of the machine, which clients trust if no others are configured:
/// those in the system's bundle and in its directories. `SSL_CERT_FILE` replaces the bundle, and
/// `SSL_CERT_DIR` the directories. Java's own store counts if `javax.net.ssl.trustStore` names one,
/// or if the machine has no authorities and neither variable is set.
public final class SystemAuthorities {
  private static final List<String> BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/ssl/cert.pem");
  private static final List<String> DIRECTORIES = List.of("/etc/ssl/certs", "/etc/pki/tls/certs");

  /// Reads the files at the first use.
  private static final class OfProcess {
    static final CertificateVerifier VERIFIER = verifier(System.getenv());
  }

  private SystemAuthorities() {}

  /// Trusts the authorities that the environment of this process selects.
  public static CertificateVerifier verifier() {
    return OfProcess.VERIFIER;
  }

  /// Trusts the authorities that the variables select.
  public static CertificateVerifier verifier(Map<String, String> environment) {
    return new CertificateVerifier(all(environment));
  }

  /// Trusts the same, and reads them in each handshake. That is faster for a single handshake,
  /// because it first parses only those of the bundle that contain the name of an issuer.
  public static CertificateVerifier lazyVerifier(Map<String, String> environment) {
    return new CertificateVerifier(
        new CertificateVerifier.Authorities() {
          @Override
          public List<X509Certificate> all() {
            return x509(SystemAuthorities.all(environment));
          }

          @Override
          public List<X509Certificate> likelyFor(List<X509Certificate> chain) {
            List<String> issuers =
                chain.stream().map(it -> latin1(it.getIssuerX500Principal().getEncoded())).toList();
            return x509(
                read(bundle(environment), der -> issuers.stream().anyMatch(latin1(der)::contains)));
          }
        });
  }

  private static String latin1(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static List<X509Certificate> x509(List<Certificate> certificates) {
    return certificates.stream().distinct().map(X509Certificate.class::cast).toList();
  }

  /// Returns at most one file.
  private static List<Path> bundle(Map<String, String> environment) {
    String bundle = environment.getOrDefault("SSL_CERT_FILE", "");
    return (bundle.isEmpty() ? BUNDLES : List.of(bundle))
        .stream().map(Path::of).filter(Files::exists).limit(1).toList();
  }

  private static List<Certificate> all(Map<String, String> environment) {
    String bundle = environment.getOrDefault("SSL_CERT_FILE", "");
    String directories = environment.getOrDefault("SSL_CERT_DIR", "");
    List<Path> files = new ArrayList<>(bundle(environment));
    // Java takes an empty path for the working directory.
    List<String> named =
        Stream.of(directories.split(File.pathSeparator, -1)).filter(it -> !it.isEmpty()).toList();
    for (String directory : directories.isEmpty() ? DIRECTORIES : named) {
      File[] entries = new File(directory).listFiles(File::isFile);
      for (File entry : entries == null ? new File[0] : entries) {
        files.add(entry.toPath());
      }
    }
    List<Certificate> found = read(files, _ -> true);
    if (System.getProperty("javax.net.ssl.trustStore") != null
        || (found.isEmpty() && bundle.isEmpty() && directories.isEmpty())) {
      found.addAll(ofJava());
    }
    return found;
  }

  private static List<Certificate> read(List<Path> files, Predicate<byte[]> wanted) {
    Set<Path> seen = new LinkedHashSet<>();
    List<Certificate> found = new ArrayList<>();
    for (Path file : files) {
      try {
        // The descriptor of `<(command)` has no real path.
        if (seen.add(Pipes.isPipe(file) ? file : file.toRealPath())) {
          found.addAll(PemStores.authorities(PemStores.read(file), wanted));
        }
      } catch (IOException _) {
        // Such directories also hold files that only root may read. Skipping one adds no trust.
      }
    }
    return found;
  }

  private static List<Certificate> ofJava() {
    try {
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init((KeyStore) null);
      return List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot read Java's trust store: " + e.getMessage(), e);
    }
  }
}

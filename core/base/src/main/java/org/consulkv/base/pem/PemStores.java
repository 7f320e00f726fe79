package org.consulkv.base.pem;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.TrustManagerFactorySpi;
import org.consulkv.base.file.Pipes;
import org.consulkv.base.tls.CertificateVerifier;

/// Creates the key and trust managers for TLS from PEM files. Exceptions name the file;
/// [org.consulkv.base.file.FileErrors] describes them.
public final class PemStores {
  private static final char[] NO_PASSWORD = new char[0];

  private PemStores() {}

  /// Reads a certificate with its chain, and its private key.
  public static KeyManagerFactory keys(Path certFile, Path keyFile)
      throws IOException, GeneralSecurityException {
    List<Certificate> chain = certificates(certFile);
    return keys(chain, PemKey.read(keyFile, chain.getFirst()));
  }

  /// Like [#keys(Path, Path)], for a key in PEM format that is a part of the file `origin`.
  public static KeyManagerFactory keys(List<Certificate> chain, String key, Path origin)
      throws IOException, GeneralSecurityException {
    return keys(chain, PemKey.read(key.getBytes(StandardCharsets.UTF_8), origin, chain.getFirst()));
  }

  private static KeyManagerFactory keys(List<Certificate> chain, PrivateKey key)
      throws IOException, GeneralSecurityException {
    KeyStore store = emptyStore();
    store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(new Certificate[0]));
    return keys(store);
  }

  /// Returns a key manager without a certificate, with which every handshake of a listener fails.
  public static KeyManagerFactory noKeys() throws IOException, GeneralSecurityException {
    return keys(emptyStore());
  }

  /// Reads the certificate authorities in a file or in all files of a directory.
  ///
  /// @param caFile empty to use the directory `caPath`
  public static TrustManagerFactory trust(String caFile, String caPath)
      throws IOException, GeneralSecurityException {
    List<Certificate> authorities = new ArrayList<>();
    for (Path file : caFile.isEmpty() ? filesIn(Path.of(caPath)) : List.of(Path.of(caFile))) {
      authorities.addAll(wellFormed(certificateBlocks(read(file)), _ -> true));
    }
    if (authorities.isEmpty()) {
      throw new IOException("no certificates in " + (caFile.isEmpty() ? caPath : caFile));
    }
    return trust(authorities);
  }

  /// Trusts these certificate authorities and no others, by the rules of [CertificateVerifier].
  public static TrustManagerFactory trust(List<Certificate> authorities)
      throws GeneralSecurityException {
    var verifier = new CertificateVerifier(authorities);
    var fixed =
        new TrustManagerFactorySpi() {
          @Override
          protected void engineInit(KeyStore unused) {}

          @Override
          protected void engineInit(ManagerFactoryParameters unused) {}

          @Override
          protected TrustManager[] engineGetTrustManagers() {
            return new TrustManager[] {verifier};
          }
        };
    return new TrustManagerFactory(fixed, SSLContext.getInstance("TLS").getProvider(), "PKIX") {};
  }

  /// Reads all certificates in a file, which may also contain keys and text. Fails if there are
  /// none, or if one is malformed.
  public static List<Certificate> certificates(Path file) throws IOException {
    List<Certificate> found = new ArrayList<>();
    try {
      for (PemBlock block : certificateBlocks(read(file))) {
        found.addAll(parse(block.bytes()));
      }
    } catch (CertificateException | IllegalArgumentException e) {
      throw new IOException("malformed certificate in " + file + ": " + e.getMessage(), e);
    }
    if (found.isEmpty()) {
      throw new IOException("no certificates in " + file);
    }
    return List.copyOf(found);
  }

  /// Returns the well-formed certificates of a bundle.
  public static List<Certificate> authorities(byte[] bundle) {
    return authorities(bundle, _ -> true);
  }

  /// @param wanted selects certificates by their encoding, before they are parsed
  static List<Certificate> authorities(byte[] bundle, Predicate<byte[]> wanted) {
    return wellFormed(certificateBlocks(bundle), wanted);
  }

  private static List<Certificate> wellFormed(List<PemBlock> blocks, Predicate<byte[]> wanted) {
    List<Certificate> found = new ArrayList<>();
    for (PemBlock block : blocks) {
      try {
        byte[] der = block.bytes();
        found.addAll(wanted.test(der) ? parse(der) : List.of());
      } catch (CertificateException | IllegalArgumentException _) {
        // As in Go, one malformed authority does not disable the others.
      }
    }
    return found;
  }

  /// A file without PEM blocks that starts with an ASN.1 sequence is taken as DER.
  private static List<PemBlock> certificateBlocks(byte[] file) {
    List<PemBlock> blocks = PemBlock.in(file);
    if (blocks.isEmpty() && file.length > 0 && file[0] == 0x30) {
      return List.of(new PemBlock("CERTIFICATE", Base64.getEncoder().encodeToString(file)));
    }
    return blocks.stream().filter(block -> block.label().equals("CERTIFICATE")).toList();
  }

  private static Collection<? extends Certificate> parse(byte[] der) throws CertificateException {
    try {
      return CertificateFactory.getInstance("X.509")
          .generateCertificates(new ByteArrayInputStream(der));
    } catch (RuntimeException e) {
      // The JDK throws it for some keys, such as an empty one of Ed25519.
      throw new CertificateException("malformed certificate", e);
    }
  }

  /// Reads a file. Java's exception for a directory would not name it.
  static byte[] read(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException("read " + file + ": is a directory");
    }
    return Pipes.read(file);
  }

  /// Returns the files of a directory without its subdirectories, which volumes of Kubernetes have.
  private static List<Path> filesIn(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, Files::isRegularFile)) {
      found.forEach(files::add);
    }
    return files;
  }

  private static KeyManagerFactory keys(KeyStore store) throws GeneralSecurityException {
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return factory;
  }

  /// The store is only in memory. Unlike PKCS #12, this type takes a chain in any order.
  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, NO_PASSWORD);
    return store;
  }
}

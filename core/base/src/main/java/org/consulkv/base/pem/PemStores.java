package org.consulkv.base.pem;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/// Creates the key and trust managers for TLS from PEM files. Exceptions name the file;
/// [org.consulkv.base.file.FileErrors] describes them.
public final class PemStores {
  private static final char[] NO_PASSWORD = new char[0];

  private PemStores() {}

  /// Reads a certificate with its chain, and its private key.
  public static KeyManagerFactory keys(Path certFile, Path keyFile)
      throws IOException, GeneralSecurityException {
    List<Certificate> chain = certificates(certFile);
    KeyStore store = emptyStore();
    store.setKeyEntry(
        "own",
        PemKey.read(keyFile, chain.getFirst()),
        NO_PASSWORD,
        chain.toArray(new Certificate[0]));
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
      authorities.addAll(certificates(file));
    }
    return trust(authorities);
  }

  /// Trusts these certificate authorities and no others.
  public static TrustManagerFactory trust(List<Certificate> authorities)
      throws IOException, GeneralSecurityException {
    KeyStore store = emptyStore();
    for (Certificate certificate : authorities) {
      store.setCertificateEntry("ca" + store.size(), certificate);
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory;
  }

  /// Reads all certificates in a file. Fails if there are none.
  public static List<Certificate> certificates(Path file) throws IOException {
    try {
      Collection<? extends Certificate> found =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(read(file)));
      if (found.isEmpty()) {
        throw new IOException("no certificates in " + file);
      }
      return List.copyOf(found);
    } catch (CertificateException e) {
      throw new IOException("malformed certificate in " + file + ": " + e.getMessage(), e);
    }
  }

  /// Reads a file. Java's exception for a directory would not name it.
  static byte[] read(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException("read " + file + ": is a directory");
    }
    return Files.readAllBytes(file);
  }

  /// Returns the files of a directory without its subdirectories, which volumes of Kubernetes have.
  private static List<Path> filesIn(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, Files::isRegularFile)) {
      found.forEach(files::add);
    }
    if (files.isEmpty()) {
      throw new IOException("no certificates in " + directory);
    }
    return files;
  }

  private static KeyManagerFactory keys(KeyStore store) throws GeneralSecurityException {
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return factory;
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, NO_PASSWORD);
    return store;
  }
}

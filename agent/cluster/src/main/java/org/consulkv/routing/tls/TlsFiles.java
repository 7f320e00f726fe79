package org.consulkv.routing.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.pem.PemKey;
import org.consulkv.base.pem.PemStores;
import org.consulkv.environment.AgentException;
import org.consulkv.net.PrivateKeys;

/// Reads the agent's certificates and private keys. Errors have Consul's wording.
public final class TlsFiles {
  private TlsFiles() {}

  /// Reads a certificate with its chain, and its private key.
  ///
  /// @throws AgentException if a file cannot be read or is malformed
  public static KeyManagerFactory keys(String certFile, String keyFile) {
    try {
      requireMatchingKey(Path.of(certFile), Path.of(keyFile));
      return PemStores.keys(Path.of(certFile), Path.of(keyFile));
    } catch (IOException | GeneralSecurityException e) {
      throw new AgentException("Failed to load cert/key pair: " + reason(e), e);
    }
  }

  /// The algorithm of a certificate's key, such as `EC`.
  ///
  /// @throws AgentException if the file cannot be read or is malformed
  public static String keyAlgorithm(String certFile) {
    try {
      return PemStores.certificates(Path.of(certFile)).getFirst().getPublicKey().getAlgorithm();
    } catch (IOException e) {
      throw new AgentException("Failed to load cert/key pair: " + reason(e), e);
    }
  }

  /// Detects a corrupt key, or that only one of the two files was replaced. Either would fail every
  /// handshake.
  public static void requireMatchingKey(Path certFile, Path keyFile)
      throws IOException, GeneralSecurityException {
    Certificate certificate = PemStores.certificates(certFile).getFirst();
    PrivateKey key = PemKey.read(keyFile, certificate);
    if (!PrivateKeys.matches(key, certificate.getPublicKey())) {
      throw new IOException(
          "private key in " + keyFile + " does not match public key in " + certFile);
    }
  }

  /// @throws AgentException if the JDK does not support one of the cipher suites
  public static void requireSupported(List<String> suites) {
    if (suites.isEmpty()) {
      return;
    }
    try {
      requireSupported(suites, SSLContext.getDefault().createSSLEngine());
    } catch (GeneralSecurityException e) {
      throw new AgentException("Failed to list the cipher suites: " + reason(e), e);
    }
  }

  /// @throws AgentException if the engine does not support one of the cipher suites
  public static void requireSupported(List<String> suites, SSLEngine engine) {
    List<String> known = List.of(engine.getSupportedCipherSuites());
    for (String suite : suites) {
      if (!known.contains(suite)) {
        throw new AgentException(
            "tls_cipher_suites: unsupported cipher \""
                + suite
                + "\"; expected an IANA name such as TLS_AES_128_GCM_SHA256");
      }
    }
  }

  /// An empty key store for a listener without a certificate, where every handshake fails.
  public static KeyManagerFactory noKeys() {
    try {
      return PemStores.noKeys();
    } catch (IOException | GeneralSecurityException e) {
      throw new AgentException("Failed to create an empty key store: " + reason(e), e);
    }
  }

  /// Reads certificate authorities from a file or from all files of a directory.
  ///
  /// @param caFile empty to read the directory
  /// @throws AgentException if a file cannot be read or contains no certificate
  public static TrustManagerFactory trust(String caFile, String caPath) {
    try {
      return PemStores.trust(caFile, caPath);
    } catch (IOException | GeneralSecurityException e) {
      throw new AgentException("Error loading CA: " + reason(e), e);
    }
  }

  /// File errors contain the name of the file, so the callers do not add it.
  private static String reason(Exception problem) {
    return problem instanceof IOException io ? FileErrors.describe(io) : problem.toString();
  }
}

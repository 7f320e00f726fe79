package org.consulkv.pki;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Objects;
import javax.security.auth.x500.X500Principal;
import org.consulkv.base.pem.PemKey;
import org.consulkv.base.pem.PemStores;
import org.jspecify.annotations.Nullable;

/// A certificate authority, which signs certificates.
///
/// Threading: immutable.
public final class Issuer {
  private final X500Principal name;
  private final PublicKey publicKey;
  private final PrivateKey key;
  private final @Nullable X509Certificate certificate;

  private Issuer(
      X500Principal name,
      PublicKey publicKey,
      PrivateKey key,
      @Nullable X509Certificate certificate) {
    this.name = name;
    this.publicKey = publicKey;
    this.key = key;
    this.certificate = certificate;
  }

  /// Reads an authority's certificate, which is the first in its file, and its private key.
  public static Issuer read(Path certificate, Path key) throws IOException {
    var authority = (X509Certificate) PemStores.certificates(certificate).getFirst();
    return of(authority, PemKey.read(key, authority));
  }

  /// Returns an existing authority.
  public static Issuer of(X509Certificate authority, PrivateKey key) {
    return new Issuer(
        authority.getSubjectX500Principal(), authority.getPublicKey(), key, authority);
  }

  /// Returns a new authority, which can sign its own certificate.
  public static Issuer of(String commonName, KeyPair keys) throws GeneralSecurityException {
    return new Issuer(
        CertificateEncoder.name(commonName), keys.getPublic(), keys.getPrivate(), null);
  }

  private CertificateEncoder encoder() throws GeneralSecurityException {
    return new CertificateEncoder(name, publicKey, key, certificate);
  }

  /// Generates a key pair on the curve P-256.
  public static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  /// Signs a certificate and returns it as PEM.
  ///
  /// @throws IllegalArgumentException if a name or address of the request is malformed
  public String sign(CertificateRequest request, PublicKey subject, InstantSource clock)
      throws GeneralSecurityException {
    return pem("CERTIFICATE", encoder().sign(request, subject, clock.instant()));
  }

  /// Certifies the name and key of another root, so that clients that trust this authority accept
  /// the certificates of that root. Returns PEM.
  ///
  /// @param uri the only alternative name of the new certificate
  public String crossSign(X509Certificate root, String uri) throws GeneralSecurityException {
    Objects.requireNonNull(certificate, "a new authority cannot cross-sign");
    return pem("CERTIFICATE", encoder().crossSign(root, uri));
  }

  /// Whether a certificate has the name and the signature of an authority.
  public static boolean hasIssued(X509Certificate authority, X509Certificate certificate)
      throws GeneralSecurityException {
    try {
      certificate.verify(authority.getPublicKey());
      return certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal());
    } catch (SignatureException | InvalidKeyException e) {
      return false; // signed with another key, or with another kind of key
    }
  }

  /// The common name of a certificate's subject; empty unless it has exactly one.
  public static String commonName(X509Certificate certificate) {
    return CertificateEncoder.commonName(certificate.getSubjectX500Principal());
  }

  /// Parses the first certificate of a text in PEM.
  public static X509Certificate parse(String pem) throws CertificateException {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(pem.getBytes(UTF_8)));
    } catch (RuntimeException e) {
      // The JDK throws it for some keys, such as an empty one of Ed25519.
      throw new CertificateException("malformed certificate", e);
    }
  }

  /// Encodes a private key as PEM.
  public static String pem(PrivateKey key) {
    return pem("PRIVATE KEY", key.getEncoded());
  }

  /// Encodes a certificate as PEM.
  public static String pem(X509Certificate certificate) throws CertificateException {
    return pem("CERTIFICATE", certificate.getEncoded());
  }

  static String pem(String label, byte[] der) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }
}

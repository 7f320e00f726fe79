package org.consulkv.mesh.ca;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyPairs;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// A certificate with the identifiers that the API reports.
///
/// @param id its SHA-1 fingerprint
public record PublicCertificate(String id, X509Certificate x509) {
  private static final HexFormat HEX = HexFormat.ofDelimiter(":");
  private static final String SUBJECT_KEY_IDENTIFIER = "2.5.29.14";

  /// The JDK returns the identifier inside two octet strings, each with a tag and a length.
  private static final int KEY_ID_OFFSET = 4;

  /// Parses a certificate that a server has created or validated.
  public static PublicCertificate of(String pem) {
    try {
      X509Certificate parsed = Issuer.parse(pem);
      return new PublicCertificate(
          HEX.formatHex(MessageDigest.getInstance("SHA-1").digest(parsed.getEncoded())), parsed);
    } catch (GeneralSecurityException e) {
      throw new ApiException(ErrorKind.INTERNAL, "cannot read a certificate: " + e.getMessage(), e);
    }
  }

  /// The subject key identifier; empty if an external root has none.
  public String keyId() {
    byte[] value = x509.getExtensionValue(SUBJECT_KEY_IDENTIFIER);
    return value == null || value.length < KEY_ID_OFFSET
        ? ""
        : HEX.formatHex(value, KEY_ID_OFFSET, value.length);
  }

  public String serialNumber() {
    return HEX.formatHex(x509.getSerialNumber().toByteArray());
  }

  public String keyType() {
    return KeyPairs.type(x509.getPublicKey());
  }

  public int keyBits() {
    return KeyPairs.bits(x509.getPublicKey());
  }

  public Instant notBefore() {
    return x509.getNotBefore().toInstant();
  }

  public Instant notAfter() {
    return x509.getNotAfter().toInstant();
  }
}

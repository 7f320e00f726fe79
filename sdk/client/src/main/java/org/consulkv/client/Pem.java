package org.consulkv.client;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads certificates and keys. The module `base` has similar code, but needs Java 25.
final class Pem {
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (EC |RSA )?PRIVATE KEY-----([^-]+)-----END");
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]+)-----END");
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;

  private Pem() {}

  /// Returns at least one certificate.
  static List<X509Certificate> certificates(String pem) throws CertificateException {
    List<X509Certificate> found = anyCertificates(pem);
    if (found.isEmpty()) {
      throw new CertificateException("no certificate");
    }
    return found;
  }

  /// Skips keys and other text.
  static List<X509Certificate> anyCertificates(String pem) throws CertificateException {
    List<X509Certificate> found = new ArrayList<>();
    for (Matcher block = CERTIFICATE.matcher(pem); block.find(); ) {
      var der = new ByteArrayInputStream(Base64.getMimeDecoder().decode(block.group(1)));
      found.add((X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(der));
    }
    return List.copyOf(found);
  }

  /// Java reads only PKCS #8, so keys in SEC 1 and PKCS #1 are wrapped in it (RFC 5208, section 5).
  static PrivateKey key(String pem, X509Certificate certificate) throws GeneralSecurityException {
    Matcher block = KEY.matcher(pem);
    if (!block.find()) {
      throw new GeneralSecurityException("no private key");
    }
    byte[] der = Base64.getMimeDecoder().decode(block.group(2));
    if (block.group(1) != null) {
      // The algorithm identifier is the first element of the public key, and shorter than 128
      // bytes.
      byte[] publicKey = certificate.getPublicKey().getEncoded();
      int start = publicKey[1] >= 0 ? 2 : 2 + (publicKey[1] & 0x7f);
      ByteArrayOutputStream content = new ByteArrayOutputStream();
      content.writeBytes(new byte[] {2, 1, 0}); // version 0
      content.write(publicKey, start, 2 + publicKey[start + 1]);
      content.writeBytes(tagged(OCTET_STRING, der));
      der = tagged(SEQUENCE, content.toByteArray());
    }
    return KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
        .generatePrivate(new PKCS8EncodedKeySpec(der));
  }

  /// Encodes a value of less than 64 KB.
  private static byte[] tagged(int tag, byte[] content) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (content.length > 0xff) {
      out.write(0x82);
      out.write(content.length >> 8);
    } else if (content.length > 0x7f) {
      out.write(0x81);
    }
    out.write(content.length);
    out.writeBytes(content);
    return out.toByteArray();
  }
}
